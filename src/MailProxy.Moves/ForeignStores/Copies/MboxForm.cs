namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>
/// A Dovecot with mbox hands a message out without the fields that it keeps its own state in, and with a line break at its end.
/// By this form a merge knows the messages that it has added before. It is never a reason to delete.
/// </summary>
internal static class MboxForm
{
    private static readonly string[] Fields = ["Content-Length", "Status", "X-Delivery-ID", "X-IMAP", "X-IMAPbase", "X-Keywords", "X-Status", "X-UID"];

    public static UInt128 DigestOf(ReadOnlySpan<byte> content)
    {
        using var digest = new MailDigest();
        var rest = content;
        var isHidden = false;
        while (rest.IndexOf((byte)'\n') is >= 0 and var end && !rest[..end].TrimEnd((byte)'\r').IsEmpty)
        {
            var line = rest[..(end + 1)];

            // RFC 5322 2.2.3: a line that begins with a blank continues the field before it.
            if (line[0] is not ((byte)' ' or (byte)'\t'))
            {
                isHidden = Fields.Contains(Encoding.Latin1.GetString(line).Split(':')[0], StringComparer.OrdinalIgnoreCase);
            }

            if (!isHidden)
            {
                digest.Add(line);
            }

            rest = rest[line.Length..];
        }

        digest.Add(rest);
        if (!content.EndsWith("\n"u8))
        {
            digest.Add("\n"u8);
        }

        return digest.End();
    }
}
