namespace MailProxy.Store.Mime;

/// <summary>
/// Reads the addresses in a header field such as To (RFC 5322 3.4 and 4.4):
/// <code>
/// address-list = (mailbox / group) *("," (mailbox / group))
/// mailbox      = [phrase] "&lt;" [route ":"] addr-spec "&gt;" / addr-spec
/// group        = phrase ":" [mailbox-list] ";"
/// </code>
/// A syntax error spoils at most one address. A semicolon separates addresses, just as a comma does. Dots are allowed anywhere. An unclosed bracket or quote
/// ends at the next separator.
/// </summary>
/// <remarks>Each octet is read only a few times, so that no input can take long.</remarks>
internal sealed class AddressListReader
{
    private const string Stops = ",;:<>";
    private const string StopsInAngles = "<>";

    private static readonly SearchValues<char> Specials = SearchValues.Create(Stops + " \t(\"[@");

    private readonly string _text;

    // The positions of the last quote, the last closing parenthesis and the last closing bracket. They show which opening characters are never closed, and so
    // are ignored. An example is a "(" after the last ")".
    private readonly int _lastQuote;
    private readonly int _lastParenthesis;
    private readonly int _lastBracket;

    private readonly List<HeaderAddress> _found = [];
    private readonly List<Word> _words = [];
    private readonly StringBuilder _word = new(64);
    private readonly StringBuilder _all = new(64);
    private int _at;
    private string _comment = "";
    private bool _isInGroup;

    private AddressListReader(string text)
    {
        _text = text;
        _lastQuote = text.LastIndexOf('"');
        _lastParenthesis = text.LastIndexOf(')');
        _lastBracket = text.LastIndexOf(']');
    }

    /// <summary>Reads the addresses of an unfolded field value. Each char of the text stands for one octet.</summary>
    /// <param name="enough">The reader stops after the element with which it has this many entries.</param>
    public static List<HeaderAddress> Read(string text, int enough = int.MaxValue)
    {
        var reader = new AddressListReader(text);
        while (reader._at < text.Length && reader._found.Count < enough)
        {
            reader.ReadElement();
        }

        if (reader._isInGroup)
        {
            reader._found.Add(HeaderAddress.GroupEnd);
        }

        return reader._found;
    }

    // Reads an address or a group, and the separator after it.
    private void ReadElement()
    {
        var first = _found.Count;
        _comment = "";
        while (true)
        {
            var words = ReadWords(Stops, out var phrase);
            var stop = _at < _text.Length ? _text[_at++] : ',';
            if (stop == '<')
            {
                ReadAngles(phrase);
                continue;
            }

            if (stop == ':' && !_isInGroup && phrase.Length > 0 && _found.Count == first && !words.Exists(word => word.IsAddress))
            {
                _isInGroup = true;
                _found.Add(HeaderAddress.GroupBegin(phrase));
                return;
            }

            AddBare(words, phrase, isAlone: _found.Count == first);
            if (stop == ';' && _isInGroup)
            {
                _isInGroup = false;
                _found.Add(HeaderAddress.GroupEnd);
            }

            return;
        }
    }

    // Reads an address in angle brackets. The caller has already read the opening bracket.
    private void ReadAngles(string phrase)
    {
        for (SkipSpace(); _at < _text.Length && _text[_at] == '<'; SkipSpace())
        {
            _at++;
        }

        string? route = null;
        if (_at < _text.Length && _text[_at] == '@' && Find(":<>") is >= 0 and var colon && _text[colon] == ':')
        {
            route = _text[_at..colon].Replace(" ", "", StringComparison.Ordinal).Replace("\t", "", StringComparison.Ordinal);
            _at = colon + 1;
        }

        // If another "<" comes before the next ">", the closing bracket of this address is missing. The address then ends at a separator, so that it does not
        // include the next address.
        var isClosed = Find(StopsInAngles) is >= 0 and var end && _text[end] == '>';
        var words = ReadWords(isClosed ? StopsInAngles : Stops, out var whole);
        if (_at < _text.Length && _text[_at] == '>')
        {
            _at++;
        }

        var index = Math.Max(0, words.FindIndex(found => found.IsAddress));
        var word = words.Count == 0 ? new Word("", -1) : words[index].IsAddress ? words[index] : new Word(whole, -1);
        if (words.Count > 0 || phrase.Length > 0)
        {
            Add(phrase, route, word);
        }
    }

    private int Find(string any) => _text.AsSpan(_at).IndexOfAny(any) is >= 0 and var distance ? _at + distance : -1;

    // Adds addresses without angle brackets. The display name is the text before the address. If there is no such text, the comment after the address is used.
    private void AddBare(List<Word> words, string phrase, bool isAlone)
    {
        var begin = 0;
        for (var i = 0; i < words.Count; i++)
        {
            if (words[i].IsAddress)
            {
                var name = string.Join(' ', words[begin..i].Select(word => word.Text));
                Add(name.Length > 0 ? name : _comment, null, words[i]);

                // The comment names only one address. If it were repeated, the list could be far longer than the field.
                _comment = name.Length > 0 ? _comment : "";
                begin = i + 1;
            }
        }

        // Handles text without any address. A single word, such as "root", is taken for a local mailbox. Several words are taken for a person's name. If the
        // loop above found an address, the words after the last address are dropped.
        if (begin == 0 && isAlone && words.Count > 0)
        {
            var isName = phrase.Contains(' ', StringComparison.Ordinal);
            Add(isName ? phrase : _comment, null, isName ? new("", -1) : words[0]);
        }
    }

    private void Add(string name, string? route, Word word) => _found.Add(new(
        name.Length > 0 ? name : null,
        route,
        word.IsAddress ? word.Text[..word.AtSign] : word.Text,
        word.IsAddress ? word.Text[(word.AtSign + 1)..] : ""));

    // Splits text into words at white space and comments, but does not split next to "@". Also returns the whole text in "phrase". The list is valid until the
    // next call.
    private List<Word> ReadWords(string stops, out string phrase)
    {
        var words = _words;
        words.Clear();
        var (word, all) = (_word, _all.Clear());
        var atSign = -1;
        var isApart = false;
        for (; _at < _text.Length && !stops.Contains(_text[_at], StringComparison.Ordinal);)
        {
            var octet = _text[_at];
            if (octet is ' ' or '\t' or '(')
            {
                isApart = true;
                SkipSpace();
                continue;
            }

            if (isApart && all.Length > 0)
            {
                all.Append(' ');
                if (octet != '@' && atSign != word.Length - 1)
                {
                    End();
                }
            }

            isApart = false;
            var begin = word.Length;
            if (octet == '"')
            {
                ReadQuoted(word);
            }
            else if (octet == '[' && atSign >= 0 && atSign == word.Length - 1 && _at < _lastBracket)
            {
                // A domain literal such as [IPv6:::1] may contain colons, so it is read up to its closing bracket.
                var end = _text.IndexOf(']', _at) + 1;
                word.Append(_text, _at, end - _at);
                _at = end;
            }
            else
            {
                atSign = octet == '@' ? word.Length : atSign;
                var length = _text.AsSpan(_at + 1).IndexOfAny(Specials) is >= 0 and var plain ? 1 + plain : _text.Length - _at;
                word.Append(_text, _at, length);
                _at += length;
            }

            all.Append(word, begin, word.Length - begin);
        }

        End();
        phrase = words is [var only] && all.Equals(only.Text) ? only.Text : all.ToString();
        return words;

        void End()
        {
            if (word.Length > 0)
            {
                words.Add(new(word.ToString(), atSign));
            }

            word.Clear();
            atSign = -1;
        }
    }

    private void ReadQuoted(StringBuilder word)
    {
        for (var begin = _at++; begin < _lastQuote && _at < _text.Length;)
        {
            var octet = _text[_at++];
            if (octet == '"')
            {
                return;
            }

            word.Append(octet == '\\' && _at < _text.Length ? _text[_at++] : octet);
        }
    }

    // Skips white space and comments (CFWS, RFC 5322 3.2.2). Keeps the last comment, because it serves as the display name if the address has none.
    private void SkipSpace()
    {
        for (; _at < _text.Length && _text[_at] is ' ' or '\t' or '('; _at++)
        {
            if (_text[_at] == '(' && _at < _lastParenthesis)
            {
                _comment = ReadComment();
            }
        }
    }

    private string ReadComment()
    {
        var text = new StringBuilder();
        for (var depth = 1; ;)
        {
            var octet = _text[++_at];
            depth += octet == '(' ? 1 : octet == ')' ? -1 : 0;
            if (depth == 0 || _at == _lastParenthesis)
            {
                return text.ToString().Trim(' ', '\t');
            }

            octet = octet == '\\' && _at + 1 < _lastParenthesis ? _text[++_at] : octet;
            text.Append(octet);
        }
    }

    // AtSign is the position of the last "@" outside quotes, or negative if there is none.
    private readonly record struct Word(string Text, int AtSign)
    {
        public bool IsAddress => AtSign >= 0;
    }
}

/// <summary>An entry of an address list in the form that ENVELOPE shows (RFC 3501 7.4.2). Each char stands for one octet of the field.</summary>
/// <param name="Name">The phrase before the address, without quotes but not decoded, or null if there is no phrase.</param>
/// <param name="Route">The source route, such as <c>@a,@b</c> (RFC 5322 4.4), or null if there is no route.</param>
/// <param name="Mailbox">The local part without quotes, or a group's name. The entry that ends a group has no mailbox (null).</param>
/// <param name="Host">The domain, or an empty string if the domain is missing. The entries that begin and end a group have no host (null).</param>
internal readonly record struct HeaderAddress(string? Name, string? Route, string? Mailbox, string? Host)
{
    public static HeaderAddress GroupEnd { get; }

    public static HeaderAddress GroupBegin(string name) => new(null, null, name, null);
}
