namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Finds CRLF "." CRLF, which ends a multi-line answer in POP3 (RFC 1939 3) and a message in SMTP (RFC 5321 4.1.1.4). These five octets may arrive in pieces.
/// Between two pieces, the caller keeps a state, which says how many of the five octets have been read.
/// </summary>
internal static class MessageEnd
{
    /// <summary>The state at the start of a line, after a CRLF.</summary>
    public const byte LineStart = 2;

    public static ReadOnlySpan<byte> Mark => "\r\n.\r\n"u8;

    /// <summary>Looks for CRLF "." CRLF. Returns the number of octets up to and including its last LF, or 0 if that LF has not arrived.</summary>
    public static int Read(ReadOnlySpan<byte> octets, ref byte state)
    {
        // The first octets may complete a CRLF "." CRLF that began in an earlier piece.
        var front = Math.Min(octets.Length, Mark.Length - 1);
        for (var i = 0; i < front; i++)
        {
            if (Next(octets[i], ref state))
            {
                return i + 1;
            }
        }

        if (octets.Length < Mark.Length)
        {
            return 0;
        }

        var found = octets.IndexOf(Mark);
        if (found >= 0)
        {
            return found + Mark.Length;
        }

        state = 0;
        ReadTail(octets, ref state);
        return 0;
    }

    /// <summary>Returns true if the octets end in CRLF "." CRLF, which may have begun in an earlier piece.</summary>
    public static bool ReadTail(ReadOnlySpan<byte> octets, ref byte state)
    {
        if (octets.Length >= Mark.Length)
        {
            state = 0;
            octets = octets[^Mark.Length..];
        }

        var isEnd = false;
        foreach (var octet in octets)
        {
            isEnd = Next(octet, ref state);
        }

        return isEnd;
    }

    private static bool Next(byte octet, ref byte state)
    {
        state = octet == Mark[state] ? (byte)(state + 1) : octet == '\r' ? (byte)1 : (byte)0;
        if (state < Mark.Length)
        {
            return false;
        }

        // After CRLF "." CRLF a new line begins.
        state = LineStart;
        return true;
    }
}
