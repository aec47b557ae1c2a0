namespace MailProxy.Operations.Mail;

/// <summary>The time zone in which an operator types and reads times.</summary>
public static class OperatorZone
{
    private static readonly TimeSpan LargestOffset = TimeSpan.FromHours(14);

    /// <summary>Reads a name such as <c>Europe/Berlin</c>, or an offset such as <c>+01:00</c>. Returns null for other texts.</summary>
    public static TimeZoneInfo? Find(string? text)
    {
        if (text is ['+' or '-', .. var digits])
        {
            var isOffset = TimeSpan.TryParseExact(digits, @"hh\:mm", CultureInfo.InvariantCulture, out var offset) && offset <= LargestOffset;
            return isOffset ? TimeZoneInfo.CreateCustomTimeZone(text, text[0] == '-' ? -offset : offset, text, text) : null;
        }

        // The name becomes the path of a file.
        var isName = text is { Length: > 0 and <= 64 } && char.IsAsciiLetter(text[0])
            && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '_' or '-' or '+');
        return isName && TimeZoneInfo.TryFindSystemTimeZoneById(text!, out var zone) ? zone : null;
    }

    /// <summary>Returns the texts by which another machine finds this zone: its name, and else its present offset.</summary>
    public static IReadOnlyList<string> NamesOf(TimeZoneInfo zone, DateTimeOffset now)
    {
        var offset = TimeZoneInfo.ConvertTime(now, zone).ToString("zzz", CultureInfo.InvariantCulture);
        return Find(zone.Id)?.GetUtcOffset(now) == zone.GetUtcOffset(now) ? [zone.Id, offset] : [offset];
    }

    /// <summary>Formats a time as <c>2027-03-01 03:12:00+01:00</c>, and in UTC with a Z.</summary>
    public static string Format(DateTimeOffset time, TimeZoneInfo zone)
    {
        var local = TimeZoneInfo.ConvertTime(time, zone);
        return local.ToString(local.Offset == TimeSpan.Zero ? "yyyy-MM-dd HH:mm:ss'Z'" : "yyyy-MM-dd HH:mm:sszzz", CultureInfo.InvariantCulture);
    }
}
