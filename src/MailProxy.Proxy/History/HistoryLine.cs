namespace MailProxy.Proxy.History;

/// <summary>A record on disk: one line of UTF-8 with a tab between the fields. Addresses are in lower case, so a search can compare octets.</summary>
internal static class HistoryLine
{
    private const int Fields = 13;

    // An address has at most 320 octets (RFC 5321 4.5.3.1). Longer answers and ids are cut.
    private const int LongestField = 400;

    // No field of a record has a control character, so no sender can forge this.
    private static ReadOnlySpan<byte> LeftOutMark => "\t\u0015\t"u8;

    public static void Write(IBufferWriter<byte> output, MailRecord record)
    {
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{record.Time.ToUnixTimeMilliseconds()}\t{(int)record.Fate}"), output);
        ReadOnlySpan<string> texts =
        [
            record.Recipient.ToLowerInvariant(), record.Mailbox.ToLowerInvariant(), record.Sender.ToLowerInvariant(), record.User.ToLowerInvariant(),
            record.MessageId, record.Message, record.Protocol, record.Client, record.Answer, record.Store, record.Detail,
        ];
        foreach (var text in texts)
        {
            output.Write("\t"u8);
            Encoding.UTF8.GetBytes(FieldOf(text), output);
        }

        output.Write("\n"u8);
    }

    /// <summary>Writes a line that only counts refusals. Older versions skip it, because it has too few fields.</summary>
    public static void WriteLeftOut(IBufferWriter<byte> output, DateTimeOffset time, long count)
    {
        Encoding.UTF8.GetBytes(time.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture), output);
        output.Write(LeftOutMark);
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{count}\n"), output);
    }

    /// <summary>Adds up those lines.</summary>
    public static long CountLeftOut(ReadOnlySpan<byte> lines, MailQuery query)
    {
        var sum = 0L;
        while (lines.IndexOf(LeftOutMark) is >= 0 and var at)
        {
            var line = lines[(lines[..at].LastIndexOf((byte)'\n') + 1)..];
            lines = lines[(at + LeftOutMark.Length)..];
            if (TimeOf(line) is { } time && query.Includes(time) && lines.IndexOf((byte)'\n') is > 0 and var end
                && int.TryParse(lines[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var count))
            {
                sum += count;
            }
        }

        return sum;
    }

    /// <summary>Returns a text as the history has it.</summary>
    public static string FieldOf(string text)
    {
        text = text.Length > LongestField ? text[..LongestField] : text;
        return text.AsSpan().ContainsAnyInRange('\0', '\x1f') ? ControlCharacters.Escape(text) : text;
    }

    /// <summary>Returns null for a line that a crash has damaged.</summary>
    public static MailRecord? Read(ReadOnlySpan<byte> line) =>
        TimeOf(line) is { } time && Encoding.UTF8.GetString(line).Split('\t') is { Length: Fields } field
        && int.TryParse(field[1], NumberStyles.None, CultureInfo.InvariantCulture, out var fate) && Enum.IsDefined((MailFate)fate)
            ? new(time, (MailFate)fate, field[2], field[3], field[4], field[5], field[6], field[7], field[8], field[9], field[10], field[11], field[12])
            : null;

    public static DateTimeOffset? TimeOf(ReadOnlySpan<byte> line) =>
        line.IndexOf((byte)'\t') is > 0 and <= 14 and var end && long.TryParse(line[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            ? DateTimeOffset.FromUnixTimeMilliseconds(at) : null;
}
