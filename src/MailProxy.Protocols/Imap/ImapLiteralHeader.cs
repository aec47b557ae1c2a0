namespace MailProxy.Protocols.Imap;

/// <summary>The header that announces a literal at the end of a line: <c>"{" number64 ["+"] "}"</c> (RFC 9051 4.3, RFC 7888).</summary>
/// <param name="Size">The size of the literal in octets.</param>
/// <param name="IsSynchronizing">True for <c>{n}</c>, after which the sender waits for <c>+</c>.</param>
internal readonly record struct ImapLiteralHeader(long Size, bool IsSynchronizing)
{
    /// <summary>
    /// Looks for a literal's header at the end of a line. Here, the result NeedMore means that the line announces no literal. The result is Malformed if the
    /// header is invalid, for example <c>{x}</c> or a number of over 63 bits. If an invalid header were ignored, the literal's octets could be read as
    /// commands.
    /// </summary>
    public static ReadStatus TryRead(in ReadOnlySequence<byte> line, out ImapLiteralHeader header)
    {
        header = default;
        if (line.IsEmpty || line.Slice(line.Length - 1).FirstSpan[0] != '}')
        {
            return ReadStatus.NeedMore;
        }

        return TryRead(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), out header);
    }

    public static ReadStatus TryRead(ReadOnlySpan<byte> line, out ImapLiteralHeader header)
    {
        header = default;
        if (!line.EndsWith("}"u8))
        {
            return ReadStatus.NeedMore;
        }

        var open = line.LastIndexOf((byte)'{');
        var inner = line[(open + 1)..^1];

        // If there is a space or a quote between "{" and "}", the braces belong to a quoted string or an atom, not to a header.
        if (open < 0 || inner.IndexOfAny((byte)' ', (byte)'"') >= 0)
        {
            return ReadStatus.NeedMore;
        }

        var isSynchronizing = !inner.EndsWith("+"u8);
        var digits = isSynchronizing ? inner : inner[..^1];
        if (digits.IsEmpty || digits.ContainsAnyExcept(ImapOctets.Digits) || !Utf8Parser.TryParse(digits, out long size, out var used) || used != digits.Length)
        {
            return ReadStatus.Malformed;
        }

        header = new(size, isSynchronizing);
        return ReadStatus.Done;
    }
}
