namespace MailProxy.Store.Imap.Session;

/// <summary>Clients that put commands together from pieces leave a blank too many. RFC 9051 9 allows BAD for that, but Dovecot takes such commands.</summary>
internal static class ExtraBlanks
{
    /// <summary>Removes each blank after a blank or "(", before ")", and at the end. Quoted strings and literals stay as they are.</summary>
    public static ReadOnlyMemory<byte> Remove(ReadOnlyMemory<byte> arguments)
    {
        var rest = arguments.Span;
        if (!rest.EndsWith(" "u8) && rest.IndexOf("  "u8) < 0 && rest.IndexOf("( "u8) < 0 && rest.IndexOf(" )"u8) < 0)
        {
            return arguments;
        }

        var (kept, count, isAfterBracket) = (new byte[rest.Length], 0, false);
        while (!rest.IsEmpty)
        {
            var length = rest[0] switch { (byte)'"' => LengthOfQuoted(rest), (byte)'{' => LengthOfLiteral(rest), _ => 1 };
            if (rest[0] != ' ' || !(isAfterBracket || rest is [_] or [_, (byte)' ' or (byte)')', ..]))
            {
                rest[..length].CopyTo(kept.AsSpan(count));
                count += length;
                isAfterBracket = rest[0] == '(';
            }

            rest = rest[length..];
        }

        return kept.AsMemory(0, count);
    }

    private static int LengthOfQuoted(ReadOnlySpan<byte> text)
    {
        var at = 1;
        while (at < text.Length && text[at] != '"')
        {
            at += text[at] == '\\' ? 2 : 1;
        }

        return Math.Min(at + 1, text.Length);
    }

    // The text of APPEND may end before the literal's octets.
    private static int LengthOfLiteral(ReadOnlySpan<byte> text)
    {
        var reader = new ImapArgumentReader(text[1..]);
        if (!reader.TryReadNumber(out int size))
        {
            return 1;
        }

        reader.TryRead((byte)'+');
        return reader.Rest.StartsWith("}\r\n"u8) ? text.Length - Math.Max(0, reader.Rest.Length - 3 - size) : 1;
    }
}
