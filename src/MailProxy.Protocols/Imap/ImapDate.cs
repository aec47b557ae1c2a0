namespace MailProxy.Protocols.Imap;

/// <summary>
/// Reads and writes dates (RFC 9051 9): <c>date-text = date-day "-" date-month "-" date-year</c> and <c>date-time = DQUOTE date-day-fixed "-" date-month "-"
/// date-year SP time SP zone DQUOTE</c>. In both forms, clients write a day such as the third as <c>" 3"</c>, <c>"03"</c> or <c>"3"</c>.
/// </summary>
public static class ImapDate
{
    private const string DateTimeForm = "dd-MMM-yyyy HH:mm:ss zzz";

    // The maximum length of a date-time in octets. All valid date-times are shorter.
    private const int LengthLimit = 40;

    private static readonly string[] DateForms = ["d-MMM-yyyy", "dd-MMM-yyyy"];

    private static readonly string[] DateTimeForms = [.. DateForms.Select(date => date + " H:mm:ss zzz")];

    /// <summary>Reads a date such as <c>1-Feb-1994</c>, with or without quotes.</summary>
    public static bool TryReadDate(ref ImapArgumentReader reader, out DateOnly date)
    {
        date = default;
        var ahead = reader;
        if (!ahead.TryReadAstring(out var text)
            || !DateOnly.TryParseExact(Encoding.Latin1.GetString(text).TrimStart(' '), DateForms, CultureInfo.InvariantCulture, DateTimeStyles.None, out date))
        {
            return false;
        }

        reader = ahead;
        return true;
    }

    /// <summary>Reads a quoted date with its time, such as <c>" 1-Feb-1994 21:52:25 -0800"</c>.</summary>
    public static bool TryReadDateTime(ref ImapArgumentReader reader, out DateTimeOffset time)
    {
        time = default;
        var ahead = reader;
        if (!ahead.IsNext((byte)'"') || !ahead.TryReadString(out var octets) || octets.Length > LengthLimit
            || !TryParse(Encoding.Latin1.GetString(octets), out time))
        {
            return false;
        }

        reader = ahead;
        return true;
    }

    public static string Format(DateTimeOffset time)
    {
        var text = time.ToString(DateTimeForm, CultureInfo.InvariantCulture);
        return text[..^3] + text[^2..];
    }

    private static bool TryParse(string text, out DateTimeOffset time)
    {
        time = default;
        if (text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var date, var clock, var zone])
        {
            return false;
        }

        // If APPEND refused a message because of its date, the message would be lost. So a leap second is read as the second before it, and an invalid zone
        // ("GMT", "--400") is read as UTC.
        clock = clock.EndsWith(":60", StringComparison.Ordinal) ? clock[..^2] + "59" : clock;
        zone = zone is [('+' or '-'), _, _, _, _] ? $"{zone[..3]}:{zone[3..]}" : "+00:00";
        return IsTime($"{date} {clock} {zone}", out time) || IsTime($"{date} {clock} +00:00", out time);

        static bool IsTime(string text, out DateTimeOffset time) =>
            DateTimeOffset.TryParseExact(text, DateTimeForms, CultureInfo.InvariantCulture, DateTimeStyles.None, out time);
    }
}
