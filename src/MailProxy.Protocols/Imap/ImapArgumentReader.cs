namespace MailProxy.Protocols.Imap;

/// <summary>Reads the arguments of a command one by one, with their literals. If a method returns false, the reader stays at the same position.</summary>
public ref struct ImapArgumentReader(ReadOnlySpan<byte> arguments)
{
    private readonly ReadOnlySpan<byte> _arguments = arguments;
    private int _position;

    public readonly bool AtEnd => _position == _arguments.Length;

    public readonly ReadOnlySpan<byte> Rest => _arguments[_position..];

    /// <summary>Reads one or more spaces, because some clients send more than one.</summary>
    public bool TryReadSpace()
    {
        var isSpace = false;
        while (TryRead((byte)' '))
        {
            isSpace = true;
        }

        return isSpace;
    }

    public bool TryRead(byte octet)
    {
        if (!IsNext(octet))
        {
            return false;
        }

        _position++;
        return true;
    }

    public readonly bool IsNext(byte octet) => !AtEnd && _arguments[_position] == octet;

    /// <summary>Reads an atom (RFC 9051 9).</summary>
    public bool TryReadAtom(out ReadOnlySpan<byte> atom) => TryReadWhile(ImapOctets.Atom, out atom);

    /// <summary>Reads one or more octets, up to the first that is not listed in <paramref name="allowed"/>.</summary>
    public bool TryReadWhile(SearchValues<byte> allowed, out ReadOnlySpan<byte> octets)
    {
        var length = Rest.IndexOfAnyExcept(allowed);
        octets = length < 0 ? Rest : Rest[..length];
        _position += octets.Length;
        return octets.Length > 0;
    }

    /// <summary>
    /// Reads an astring: an atom, a quoted string or a literal. The value is returned without quotes and escapes. Atoms may contain characters that RFC 9051
    /// does not allow, because some clients send names like <c>100%</c> without quotes.
    /// </summary>
    public bool TryReadAstring(out byte[] value)
    {
        if (TryReadString(out value))
        {
            return true;
        }

        var isAtom = TryReadWhile(ImapOctets.Bare, out var atom);
        value = isAtom ? atom.ToArray() : [];
        return isAtom;
    }

    /// <summary>Reads a list-mailbox: an astring in which <c>*</c> and <c>%</c> are wildcards.</summary>
    public bool TryReadListMailbox(out byte[] value) => TryReadAstring(out value);

    /// <summary>Reads a quoted string or a literal. The value is returned without quotes and escapes.</summary>
    public bool TryReadString(out byte[] value)
    {
        value = [];
        return !AtEnd && _arguments[_position] switch
        {
            (byte)'"' => TryReadQuoted(out value),
            (byte)'{' => TryReadLiteral(out value),
            _ => false,
        };
    }

    // quoted = DQUOTE *QUOTED-CHAR DQUOTE. 8-bit octets are accepted, because RFC 9051 allows UTF-8 in quoted strings.
    private bool TryReadQuoted(out byte[] value)
    {
        // The string is measured first. A buffer for the whole rest would make a list of strings cost the square of its length.
        value = [];
        var rest = Rest;
        var (end, length) = (1, 0);
        for (; end < rest.Length && rest[end] != '"'; end++, length++)
        {
            if (rest[end..] is [(byte)'\\', (byte)'"' or (byte)'\\', ..])
            {
                end++;
            }
            else if (rest[end] is (byte)'\\' or (byte)'\r' or (byte)'\n' or 0)
            {
                return false;
            }
        }

        if (end == rest.Length)
        {
            return false;
        }

        value = new byte[length];
        for (var (from, to) = (1, 0); to < length; from++, to++)
        {
            value[to] = rest[rest[from] == '\\' ? ++from : from];
        }

        _position += end + 1;
        return true;
    }

    private bool TryReadLiteral(out byte[] value)
    {
        value = [];
        var rest = Rest;
        var lineEnd = rest.IndexOf("\r\n"u8);
        if (lineEnd < 0
            || ImapLiteralHeader.TryRead(new ReadOnlySequence<byte>(rest[..lineEnd].ToArray()), out var header) != ReadStatus.Done
            || rest[..lineEnd].LastIndexOf((byte)'{') != 0
            || header.Size > rest.Length - lineEnd - 2)
        {
            return false;
        }

        var octets = rest.Slice(lineEnd + 2, (int)header.Size);
        if (octets.Contains((byte)0))
        {
            // A literal contains no NUL (literal = *CHAR8 in RFC 9051 9).
            return false;
        }

        value = octets.ToArray();
        _position += lineEnd + 2 + octets.Length;
        return true;
    }
}
