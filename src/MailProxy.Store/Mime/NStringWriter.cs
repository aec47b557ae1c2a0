namespace MailProxy.Store.Mime;

/// <summary>
/// Writes header values as <c>nstring = string / "NIL"</c> (RFC 3501 9). Values are unfolded and otherwise unchanged. Each char of a text stands for one octet.
/// </summary>
internal static class NStringWriter
{
    // The maximum length in octets of a written value, such as a Subject. The message itself keeps the whole header.
    private const int ValueLimit = 65_536;

    // Shorter values are converted on the stack.
    private const int StackOctets = 256;

    /// <summary>Writes the value of a field, or NIL if there is no field.</summary>
    public static void WriteValue(IBufferWriter<byte> writer, Header? field) => WriteOctets(writer, field is null ? null : Unfold(field));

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

    /// <summary>Returns a field's value without line ends, NUL and outer white space. A value that is longer than the limit is cut.</summary>
    public static string Unfold(Header field, int limit = ValueLimit)
    {
        var raw = field.RawValue;
        var most = Math.Min(raw.Length, limit);
        var value = most <= StackOctets ? stackalloc byte[most] : new byte[most];
        var length = 0;
        foreach (var octet in raw)
        {
            if (octet is not ((byte)'\r' or (byte)'\n' or 0) && length < value.Length)
            {
                value[length++] = octet;
            }
        }

        return Encoding.Latin1.GetString(value[..length].Trim(" \t"u8));
    }

    /// <summary>Replaces each run of spaces and tabs with one space.</summary>
    public static string JoinSpace(string text)
    {
        if (!text.Contains('\t', StringComparison.Ordinal) && !text.Contains("  ", StringComparison.Ordinal))
        {
            return text;
        }

        return string.Join(' ', text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
    }
}
