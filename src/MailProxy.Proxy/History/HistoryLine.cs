namespace MailProxy.Proxy.History;

/// <summary>A record on disk: one line of UTF-8 with a tab between the fields. Addresses are in lower case, so a search can compare octets.</summary>
internal static class HistoryLine
{
    private const int Fields = 13;

    // An address has at most 320 octets (RFC 5321 4.5.3.1). Longer answers and ids are cut.
    private const int LongestField = 400;

    // No field of a record has a control character, so no sender can forge these.
    private const string GapMark = "\u0018";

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

    /// <summary>Returns the count of such a line, or null for another line.</summary>
    public static long? ReadLeftOut(ReadOnlySpan<byte> line) => line.IndexOf(LeftOutMark) is >= 0 and var at
        && int.TryParse(line[(at + LeftOutMark.Length)..], NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    /// <summary>Writes a gap that has ended: its end, the mark, its cause, beginning, count and detail. Older versions skip this line too.</summary>
    public static void WriteGap(IBufferWriter<byte> output, RecordGap gap)
    {
        var (from, until) = (gap.From?.ToUnixTimeMilliseconds(), gap.Until!.Value.ToUnixTimeMilliseconds());
        Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{until}\t{GapMark}\t{(int)gap.Cause}\t{from}\t{gap.Count}\t{FieldOf(gap.Detail)}\n"), output);
    }

    /// <summary>Returns null for another line.</summary>
    public static RecordGap? ReadGap(ReadOnlySpan<byte> line)
    {
        if (TimeOf(line) is not { } until || Encoding.UTF8.GetString(line).Split('\t') is not [_, GapMark, var cause, var from, var count, var detail]
            || NumberOf(cause) is not (< int.MaxValue and var code) || !Enum.IsDefined((GapCause)code))
        {
            return null;
        }

        DateTimeOffset? beginning = NumberOf(from) is { } at ? DateTimeOffset.FromUnixTimeMilliseconds(at) : null;
        return new((GapCause)code, beginning, until) { Count = NumberOf(count), Detail = detail };
    }

    /// <summary>True if <see cref="Read"/> gives a record. This allocates nothing, because a search asks it of each line.</summary>
    public static bool IsRecord(ReadOnlySpan<byte> line)
    {
        // After a power failure, a block of a file may be zeros.
        if (line.Count((byte)'\t') != Fields - 1 || line.Contains((byte)0) || TimeOf(line) is null)
        {
            return false;
        }

        var rest = line[(line.IndexOf((byte)'\t') + 1)..];
        return int.TryParse(rest[..rest.IndexOf((byte)'\t')], NumberStyles.None, CultureInfo.InvariantCulture, out var fate) && Enum.IsDefined((MailFate)fate);
    }

    /// <summary>Returns a text as the history has it.</summary>
    public static string FieldOf(string text)
    {
        text = text.Length > LongestField ? text[..LongestField] : text;
        return text.AsSpan().ContainsAnyInRange('\0', '\x1f') ? ControlCharacters.Escape(text) : text;
    }

    /// <summary>Returns null for a line that a crash has damaged.</summary>
    public static MailRecord? Read(ReadOnlySpan<byte> line)
    {
        if (!IsRecord(line))
        {
            return null;
        }

        var field = Encoding.UTF8.GetString(line).Split('\t');
        var (time, fate) = (TimeOf(line)!.Value, (MailFate)int.Parse(field[1], CultureInfo.InvariantCulture));
        return new(time, fate, field[2], field[3], field[4], field[5], field[6], field[7], field[8], field[9], field[10], field[11], field[12]);
    }

    public static DateTimeOffset? TimeOf(ReadOnlySpan<byte> line) =>
        line.IndexOf((byte)'\t') is > 0 and <= 14 and var end && long.TryParse(line[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            ? DateTimeOffset.FromUnixTimeMilliseconds(at) : null;

    // Any number of 14 digits is a valid time.
    private static long? NumberOf(string text) =>
        text.Length <= 14 && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
