namespace MailProxy.Store.Sieve;

/// <summary>The parts of a date (RFC 5260 4.2).</summary>
internal static class SieveDate
{
    private static readonly DateTime ModifiedJulianStart = new(1858, 11, 17, 0, 0, 0, DateTimeKind.Unspecified);

    public static TimeSpan? TryReadZone(string text) =>
        text is ['+' or '-', _, _, _, _] && TimeSpan.TryParseExact(text.AsSpan(1), "hhmm", CultureInfo.InvariantCulture, out var zone) && zone.TotalHours <= 14
            ? (text[0] == '-' ? -zone : zone) : null;

    /// <summary>Returns the named part of a date, such as "year". Returns null if the name is unknown.</summary>
    public static string? Part(DateTimeOffset time, string part)
    {
        var zone = Format("zzz").Replace(":", "", StringComparison.Ordinal);
        return part.ToLowerInvariant() switch
        {
            "year" => Format("yyyy"),
            "month" => Format("MM"),
            "day" => Format("dd"),
            "date" => Format("yyyy-MM-dd"),
            "julian" => (time.Date - ModifiedJulianStart).Days.ToString(CultureInfo.InvariantCulture),
            "hour" => Format("HH"),
            "minute" => Format("mm"),
            "second" => Format("ss"),
            "time" => Format("HH:mm:ss"),
            "iso8601" => Format("yyyy-MM-ddTHH:mm:ss") + (time.Offset == TimeSpan.Zero ? "Z" : Format("zzz")),
            "std11" => Format("ddd, dd MMM yyyy HH:mm:ss ") + zone,
            "zone" => zone,
            "weekday" => ((int)time.DayOfWeek).ToString(CultureInfo.InvariantCulture),
            _ => null,
        };

        string Format(string format) => time.ToString(format, CultureInfo.InvariantCulture);
    }
}
