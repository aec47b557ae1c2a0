namespace MailProxy.Store.Sieve;

/// <summary>Cuts a script into the tokens of RFC 5228 8.1. Lines may also end in a bare LF. In strings, every line end becomes CRLF.</summary>
internal sealed class SieveLexer(string script)
{
    private readonly string _text = script.Replace("\r\n", "\n", StringComparison.Ordinal);
    private int _at;
    private int _line = 1;

    /// <summary>The script with LF as its line ends.</summary>
    public string Text => _text;

    /// <summary>Where the last token begins in <see cref="Text"/>.</summary>
    public int Start { get; private set; }

    public int End => _at;

    private ReadOnlySpan<char> Rest => _text.AsSpan(_at);

    public static bool IsIdentifier(string text) => text.Length > 0 && !char.IsAsciiDigit(text[0]) && text.All(IsNameCharacter);

    public SieveWord Next()
    {
        SkipBlanks();
        var line = _line;
        Start = _at;
        if (Rest.IsEmpty)
        {
            return new(SieveWordKind.End, line, [""]);
        }

        if (Rest.StartsWith("text:", StringComparison.OrdinalIgnoreCase))
        {
            return new(SieveWordKind.Text, line, [ReadLines()]);
        }

        return Rest[0] switch
        {
            '"' => new(SieveWordKind.Text, line, [ReadQuoted()]),
            ':' => new(SieveWordKind.Tag, line, [Take(1) + TakeWhile(IsNameCharacter).ToLowerInvariant()]),
            ';' or ',' or '(' or ')' or '[' or ']' or '{' or '}' => new(SieveWordKind.Symbol, line, [Take(1)]),
            >= '0' and <= '9' => new(SieveWordKind.Number, line, [""], ReadNumber()),
            var first when IsNameCharacter(first) => new(SieveWordKind.Identifier, line, [TakeWhile(IsNameCharacter).ToLowerInvariant()]),
            _ => throw new SieveException(line, $"{SieveException.Show(Take(1))} is not allowed here."),
        };
    }

    private static bool IsNameCharacter(char one) => char.IsAsciiLetterOrDigit(one) || one == '_';

    private void SkipBlanks()
    {
        while (true)
        {
            TakeWhile(one => one is ' ' or '\t' or '\n');
            if (Rest.StartsWith('#'))
            {
                TakeWhile(one => one != '\n');
            }
            else if (Rest.StartsWith("/*"))
            {
                Take(Rest[2..].IndexOf("*/") is >= 0 and var end ? end + 4 : throw new SieveException(_line, "this comment has no end."));
            }
            else
            {
                return;
            }
        }
    }

    private long ReadNumber()
    {
        var digits = TakeWhile(char.IsAsciiDigit);
        var shift = Rest.IsEmpty ? 0 : char.ToUpperInvariant(Rest[0]) switch { 'K' => 10, 'M' => 20, 'G' => 30, _ => 0 };
        Take(shift == 0 ? 0 : 1);
        return long.TryParse(digits, CultureInfo.InvariantCulture, out var number) && number <= long.MaxValue >> shift
            ? number << shift : throw new SieveException(_line, "this number is too large.");
    }

    private string ReadQuoted()
    {
        var (text, line) = (new StringBuilder(), _line);
        Take(1);
        while (true)
        {
            text.Append(TakeWhile(one => one is not ('"' or '\\')));
            if (Rest.StartsWith('"'))
            {
                Take(1);
                return text.Replace("\n", "\r\n").ToString();
            }

            text.Append(Rest.Length >= 2 ? Take(2)[1] : throw new SieveException(line, "this string has no end."));
        }
    }

    private string ReadLines()
    {
        var (text, line) = (new StringBuilder(), _line);
        Take("text:".Length);
        if (TakeWhile(one => one != '\n').TrimStart(' ', '\t') is [not '#', ..])
        {
            throw new SieveException(line, "the text must begin on the line after 'text:'.");
        }

        while (!Rest.IsEmpty)
        {
            Take(1);
            var next = TakeWhile(one => one != '\n');
            if (next == ".")
            {
                return text.ToString();
            }

            text.Append(next.StartsWith("..", StringComparison.Ordinal) ? next[1..] : next).Append("\r\n");
        }

        throw new SieveException(line, "this text has no end: a line with only a dot.");
    }

    private string TakeWhile(Func<char, bool> fits)
    {
        var end = _at;
        while (end < _text.Length && fits(_text[end]))
        {
            end++;
        }

        return Take(end - _at);
    }

    private string Take(int count)
    {
        var taken = _text.Substring(_at, count);
        if (taken.AsSpan().IndexOfAny('\0', '\r') is >= 0 and var bad)
        {
            throw new SieveException(_line + taken.AsSpan(0, bad).Count('\n'), "a script cannot have NUL or a bare CR.");
        }

        _at += count;
        _line += taken.AsSpan().Count('\n');
        return taken;
    }
}
