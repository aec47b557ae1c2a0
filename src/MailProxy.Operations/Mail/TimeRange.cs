namespace MailProxy.Operations.Mail;

/// <summary>The time that a search covers. An end that is null is open.</summary>
internal sealed record TimeRange(DateTimeOffset? Since, DateTimeOffset? Until)
{
    // Who asks at 03:15 for the mail until 03:30 does not mean yesterday.
    private static readonly TimeSpan Soon = TimeSpan.FromHours(1);

    public static bool IsTime(string text) => Request.AgeOf(text) is not null || Parse(text) is not null;

    /// <summary>
    /// Reads two texts that <see cref="IsTime"/> has accepted. A time of day is the latest such time. But the end is
    /// the next such time, if it would otherwise lie before the beginning.
    /// </summary>
    public static TimeRange Of(string? since, string? until, DateTimeOffset now, TimeZoneInfo zone)
    {
        DateTimeOffset? first = since is null ? null : Latest(since, now, now, zone);
        if (until is null)
        {
            return new(first, null);
        }

        var last = Latest(until, now, now + Soon, zone);
        if (last <= first && TimeOfDay(until) is not null)
        {
            last = Latest(until, now, first.Value.AddDays(1), zone);
        }

        return new(first, last);
    }

    private static DateTimeOffset Latest(string text, DateTimeOffset now, DateTimeOffset limit, TimeZoneInfo zone)
    {
        if (Request.AgeOf(text) is { } age)
        {
            return now - age;
        }

        var written = Parse(text)!.Value;
        var hasZone = DateTime.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind).Kind != DateTimeKind.Unspecified;
        DateTimeOffset On(DateTime day) => new(day + written.TimeOfDay, hasZone ? written.Offset : zone.GetUtcOffset(day + written.TimeOfDay));
        if (TimeOfDay(text) is null)
        {
            return On(written.Date);
        }

        var today = (hasZone ? limit.ToOffset(written.Offset) : TimeZoneInfo.ConvertTime(limit, zone)).Date;
        return On(today) <= limit ? On(today) : On(today.AddDays(-1));
    }

    private static TimeSpan? TimeOfDay(string text) => text.IndexOf(':', StringComparison.Ordinal) is 1 or 2 ? Parse(text)?.TimeOfDay : null;

    private static DateTimeOffset? Parse(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) && time.Year is > 1969 and < 9_000
            ? time
            : null;
}
