namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Reads invalid addresses in MAIL and RCPT, if Postfix would accept them. Devices and scripts send such addresses. The result is always a valid address. For
/// example, <c>abc..def.@example.com</c>, which phone carriers issue, becomes <c>"abc..def."@example.com</c>. All spellings of a mailbox give the same
/// result.
/// </summary>
internal static class LoosePathReader
{
    // The maximum length of a path in octets, as for valid paths. The local part is allowed to exceed 64 octets, because bounce addresses and ticket systems'
    // reply addresses have long local parts.
    private const int PathLimit = 256;

    /// <summary>Reads what follows <c>FROM:</c> or <c>TO:</c>.</summary>
    /// <param name="text">The text that begins with the path and contains no tabs.</param>
    /// <param name="kind">The kind of path. Only a reverse-path may be empty.</param>
    /// <param name="length">The length of the path in octets. After the path comes a space or the end of the text.</param>
    public static ReadStatus TryRead(ReadOnlySpan<byte> text, SmtpPathKind kind, out string address, out int length)
    {
        address = "";
        length = FindPath(text, out var path);
        if (length <= 0 || !ControlCharacters.IsUtf8WithoutC1(text[..length]))
        {
            return ReadStatus.Malformed;
        }

        if (length > PathLimit)
        {
            return ReadStatus.TooLong;
        }

        return TryReadMailbox(path, out address) && (address.Length > 0 || kind == SmtpPathKind.Reverse) ? ReadStatus.Done : ReadStatus.Malformed;
    }

    // The path ends at the first space outside quotes and brackets. The address is in the innermost brackets. Some clients double the brackets or leave them
    // out. Others put a name before the address, or a semicolon after it. Returns 0 or less if there is no path.
    private static int FindPath(ReadOnlySpan<byte> text, out ReadOnlySpan<byte> path)
    {
        path = [];
        var (isQuoted, depth, open, close, length) = (false, 0, -1, -1, 0);
        for (; length < text.Length && (isQuoted || depth > 0 || text[length] != ' '); length++)
        {
            switch (text[length])
            {
                case (byte)'"':
                    isQuoted = !isQuoted;
                    break;
                case (byte)'\\':
                    length++;
                    break;
                case (byte)'<' when !isQuoted && close >= 0:
                    return -1;
                case (byte)'<' when !isQuoted:
                    (open, depth) = (length, depth + 1);
                    break;
                case (byte)'>' when !isQuoted:
                    (close, depth) = (close < 0 ? length : close, depth - 1);
                    break;
            }
        }

        if (isQuoted || depth > 0 || length > text.Length || (close >= 0 && text[close..length].ContainsAnyExcept(">;,"u8)))
        {
            return -1;
        }

        path = text[(open + 1)..(close < 0 ? length : close)].Trim((byte)' ').TrimEnd(";,"u8);

        // A source route (RFC 5321 C) must be accepted and should be ignored.
        path = path.StartsWith("@"u8) ? path[(path.IndexOf((byte)':') + 1)..] : path;
        return open < 0 && path.IsEmpty ? 0 : length;
    }

    // Accepts many invalid forms. Dots may be anywhere, words may be in quotes, and spaces and comments may be between the parts (RFC 5322 4.4). The whole
    // address may be in quotes. The domain may end in a dot or be missing. The address may be empty.
    private static bool TryReadMailbox(ReadOnlySpan<byte> mailbox, out string address)
    {
        address = "";
        Span<byte> plain = stackalloc byte[mailbox.Length];
        if (!TryUnwrap(mailbox, plain, out var length, out var at))
        {
            return false;
        }

        plain = plain[..length];
        at = at < 0 ? plain.LastIndexOf((byte)'@') : at;
        if (at < 0)
        {
            address = length == 0 ? "" : SmtpPathReader.WriteLocalPart(plain);
            return true;
        }

        var domain = plain[(at + 1)..];
        domain = domain.EndsWith("."u8) ? domain[..^1] : domain;
        if (!SmtpPathReader.IsDomain(domain) && !SmtpPathReader.IsLiteral(domain))
        {
            return false;
        }

        address = $"{SmtpPathReader.WriteLocalPart(plain[..at])}@{Encoding.UTF8.GetString(domain)}";
        return true;
    }

    // Copies the mailbox into "plain", leaving out quotes, comments and spaces. Sets "at" to the index of the last "@" outside quotes, or to -1. Returns false
    // for a control character or an unclosed quote. Also returns false if two words have no dot or "@" between them.
    private static bool TryUnwrap(ReadOnlySpan<byte> mailbox, Span<byte> plain, out int length, out int at)
    {
        (length, at) = (0, -1);
        var (isQuoted, comments, place) = (false, 0, State.Begin);
        for (var index = 0; index < mailbox.Length; index++)
        {
            var isEscaped = mailbox[index] == '\\';
            index += isEscaped ? 1 : 0;
            if (index == mailbox.Length || mailbox[index] is < (byte)' ' or 0x7F)
            {
                return false;
            }

            var octet = mailbox[index];
            if (comments > 0)
            {
                comments += isEscaped ? 0 : octet == '(' ? 1 : octet == ')' ? -1 : 0;
            }
            else if (octet == '"' && !isEscaped)
            {
                if (!isQuoted && place != State.Begin)
                {
                    return false;
                }

                (isQuoted, place) = (!isQuoted, isQuoted ? State.BehindWord : State.InWord);
            }
            else if (!isQuoted && !isEscaped && octet is (byte)' ' or (byte)'(')
            {
                comments += octet == '(' ? 1 : 0;
                place = place == State.InWord ? State.BehindWord : place;
            }
            else if (!isQuoted && !isEscaped && octet is (byte)'.' or (byte)'@')
            {
                at = octet == '@' ? length : at;
                plain[length++] = octet;
                place = State.Begin;
            }
            else if (!isQuoted && (place == State.BehindWord || (!isEscaped && octet is (byte)',' or (byte)';' or (byte)'<' or (byte)'>' or (byte)')')))
            {
                return false;
            }
            else
            {
                plain[length++] = octet;
                place = State.InWord;
            }
        }

        return !isQuoted && comments == 0;
    }

    private enum State
    {
        Begin,
        InWord,
        BehindWord,
    }
}
