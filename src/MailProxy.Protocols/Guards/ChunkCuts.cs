namespace MailProxy.Protocols.Guards;

/// <summary>
/// A store that refuses BDAT may read the chunk as commands. Exim does so after an error in an earlier chunk. So a chunk
/// is cut within each word that would do harm as a command. The store joins the pieces, and the message is unchanged.
/// </summary>
internal static class ChunkCuts
{
    // A server must take this much as one line (RFC 5321 4.5.3.1.4). Beyond it, a command could begin anywhere.
    private const int ShortLine = 510;

    // With DATA, BDAT or a final dot, the store and the guard could come to differ on what is a message.
    private static readonly byte[][] Words =
        [.. new[] { "XCLIENT", "XFORWARD", "AUTH", "STARTTLS", "DATA", "BDAT" }.Select(Encoding.ASCII.GetBytes)];

    /// <summary>Returns the length of the first piece: all octets, or those up to the first of a harmful word.</summary>
    public static int HarmlessLength(ReadOnlySpan<byte> chunk)
    {
        var lineStart = 0;
        var hasLetter = false;
        for (var at = 0; at < chunk.Length; at++)
        {
            var octet = chunk[at];
            if (octet is (byte)'\r' or (byte)'\n' or 0)
            {
                // For most servers, only LF begins a line.
                lineStart = octet == '\n' ? at + 1 : lineStart;
                hasLetter = false;
            }
            else if (char.IsAsciiLetter((char)octet))
            {
                if ((!hasLetter || at - lineStart >= ShortLine) && StartsWithWord(chunk[at..]))
                {
                    return at + 1;
                }

                hasLetter = true;
            }
            else if (at == lineStart && chunk[at..] is [(byte)'.', (byte)'\r' or (byte)'\n', ..])
            {
                return at + 1;
            }
        }

        return chunk.Length;
    }

    private static bool StartsWithWord(ReadOnlySpan<byte> text)
    {
        foreach (var word in Words)
        {
            if (text.Length >= word.Length && Ascii.EqualsIgnoreCase(text[..word.Length], word))
            {
                return true;
            }
        }

        return false;
    }
}
