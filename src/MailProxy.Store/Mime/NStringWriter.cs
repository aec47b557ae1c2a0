namespace MailProxy.Store.Mime;

/// <summary>
/// Writes header values as <c>nstring = string / "NIL"</c> (RFC 3501 9). Values are unfolded and otherwise unchanged. Each char of a text stands for one octet.
/// </summary>
internal static class NStringWriter
{
    // Shorter values are converted on the stack.
    private const int StackOctets = 256;

    /// <summary>Writes the value of a field, or NIL if there is no field.</summary>
    public static void WriteValue(IBufferWriter<byte> writer, HeaderField? field) => WriteOctets(writer, field?.Unfolded);

    /// <summary>Writes a string, or NIL for null.</summary>
    public static void WriteOctets(IBufferWriter<byte> writer, string? text)
    {
        if (text is null)
        {
            writer.Write("NIL"u8);
        }
        else
        {
            var octets = text.Length <= StackOctets ? stackalloc byte[text.Length] : new byte[text.Length];
            Encoding.Latin1.GetBytes(text, octets);
            ImapStringWriter.WriteServerString(writer, octets);
        }
    }

    /// <summary>Writes a subject or a name, with one space in place of each run of white space.</summary>
    public static void WriteLine(IBufferWriter<byte> writer, string? text) => WriteOctets(writer, text is null ? null : JoinSpace(text));

    public static void WriteNumber(IBufferWriter<byte> writer, long number)
    {
        number.TryFormat(writer.GetSpan(20), out var length, provider: CultureInfo.InvariantCulture);
        writer.Advance(length);
    }

    /// <summary>Replaces each run of spaces and tabs with one space.</summary>
    public static string JoinSpace(string text)
    {
        if (!text.Contains('\t', StringComparison.Ordinal) && !text.Contains("  ", StringComparison.Ordinal))
        {
            return text;
        }

        var joined = new StringBuilder(text.Length);
        foreach (var range in text.AsSpan().SplitAny(" \t"))
        {
            var word = text.AsSpan(range);
            joined.Append(joined.Length > 0 && !word.IsEmpty ? " " : "").Append(word);
        }

        return joined.ToString();
    }
}
