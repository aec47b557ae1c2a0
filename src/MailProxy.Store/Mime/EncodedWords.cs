namespace MailProxy.Store.Mime;

/// <summary>
/// Decodes header text (RFC 2047 2, RFC 2231 5), in time that is proportional to its length:
/// <code>
/// encoded-word = "=?" charset ["*" language] "?" ("B" / "Q") "?" encoded-text "?="
/// </code>
/// Senders break the rules. So a word may stand anywhere, may contain spaces, and may end in the middle of a character that the next word completes.
/// </summary>
internal sealed class EncodedWords
{
    // IANA allows 40 characters for the name of a character set. A language may follow.
    private const int LongestCharset = 64;

    private const string Base64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    private readonly StringBuilder _text = new();

    // The octets of adjacent words with the same character set.
    private readonly ArrayBufferWriter<byte> _pending = new();
    private string? _charset;

    // The bits of base64 that do not make an octet yet.
    private int _bits;
    private int _bitCount;

    /// <summary>Decodes unfolded text in which each char stands for one octet.</summary>
    public static string Decode(string? octets) =>
        octets is null ? "" : octets.Contains("=?", StringComparison.Ordinal) ? new EncodedWords().Read(octets) : Plain(octets);

    /// <summary>Writes text as octets. The escape character and two hexadecimal digits stand for one octet.</summary>
    public static void Unescape(ReadOnlySpan<char> text, char escape, IBufferWriter<byte> octets)
    {
        var target = octets.GetSpan(text.Length);
        var length = 0;
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == escape && text[at..] is [_, var high, var low, ..] && char.IsAsciiHexDigit(high) && char.IsAsciiHexDigit(low))
            {
                target[length++] = byte.Parse(text.Slice(at + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                at += 2;
            }
            else
            {
                // Only the Q encoding writes a space as an underscore.
                target[length++] = (byte)(text[at] == '_' && escape == '=' ? ' ' : text[at]);
            }
        }

        octets.Advance(length);
    }

    private static string Plain(string octets) => Ascii.IsValid(octets) ? octets : MimeCharsets.Decode(Encoding.Latin1.GetBytes(octets), null);

    private string Read(ReadOnlySpan<char> rest)
    {
        for (var from = 0; rest[from..].IndexOf("=?") is >= 0 and var distance;)
        {
            var begin = from + distance;
            var word = rest[(begin + 2)..];
            var mark = word[..Math.Min(word.Length, LongestCharset)].IndexOf('?');
            if (mark <= 0 || word[mark..] is not ['?', ('B' or 'b' or 'Q' or 'q') and var encoding, '?', .. var encoded])
            {
                from = begin + 2;
                continue;
            }

            // If this word has no end, no later word has one.
            if (encoded.IndexOf("?=") is not (>= 0 and var end))
            {
                break;
            }

            // White space between two words is not part of the text (RFC 2047 6.2).
            if (_charset is null || rest[..begin].ContainsAnyExcept(' ', '\t'))
            {
                AddPlain(rest[..begin]);
            }

            AddWord(word[..word[..(mark + 1)].IndexOfAny('*', '?')], encoding, encoded[..end]);
            rest = encoded[(end + 2)..];
            from = 0;
        }

        AddPlain(rest);
        return _text.ToString();
    }

    private void AddPlain(ReadOnlySpan<char> octets)
    {
        EndWords();
        _text.Append(Plain(octets.ToString()));
    }

    private void AddWord(ReadOnlySpan<char> charset, char encoding, ReadOnlySpan<char> encoded)
    {
        if (_charset is null || !charset.Equals(_charset, StringComparison.OrdinalIgnoreCase))
        {
            EndWords();
            _charset = charset.ToString();
        }

        if (encoding is 'Q' or 'q')
        {
            Unescape(encoded, '=', _pending);
            return;
        }

        foreach (var letter in encoded)
        {
            var value = Base64.IndexOf(letter, StringComparison.Ordinal);
            (_bits, _bitCount) = value >= 0 ? ((_bits << 6) | value, _bitCount + 6) : letter == '=' ? (0, 0) : (_bits, _bitCount);
            if (_bitCount >= 8)
            {
                _pending.Write([(byte)(_bits >> (_bitCount -= 8))]);
            }
        }

        // Left-over bits that are all zero are padding, even if "=" is missing.
        _bitCount = (_bits & ((1 << _bitCount) - 1)) == 0 ? 0 : _bitCount;
    }

    private void EndWords()
    {
        if (_charset is not null)
        {
            _text.Append(MimeCharsets.Decode(_pending.WrittenSpan, _charset));
            _pending.ResetWrittenCount();
            (_charset, _bitCount) = (null, 0);
        }
    }
}
