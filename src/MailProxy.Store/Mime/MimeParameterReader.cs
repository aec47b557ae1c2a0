namespace MailProxy.Store.Mime;

/// <summary>
/// Reads the value and the parameters of a header field such as Content-Type (RFC 2045 5.1), with comments anywhere:
/// <code>
/// value *(";" attribute "=" (token / quoted-string))
/// </code>
/// Senders often forget quotes and semicolons. So an unquoted value does not end at a space, but at a semicolon or the next <c>attribute=</c>. File names
/// without quotes therefore keep their spaces.
/// </summary>
internal sealed class MimeParameterReader
{
    private static readonly SearchValues<char> Attribute =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!#$&'*+-.^_`{|}~");

    private readonly string _text;

    // The position of the last closing parenthesis. A parenthesis that opens after it is never closed, so it does not begin a comment.
    private readonly int _lastParenthesis;
    private int _at;

    private MimeParameterReader(string text)
    {
        _text = text;
        _lastParenthesis = text.LastIndexOf(')');
    }

    /// <summary>Reads an unfolded field value. Each char of the text stands for one octet.</summary>
    public static MimeParameters Read(string text)
    {
        var reader = new MimeParameterReader(text);
        var value = reader.ReadValue();
        var parameters = new List<(string Name, string Value)>();
        var count = 0;
        for (; count < MessageLimits.Parameters && reader.TryReadParameter(out var parameter); count++)
        {
            if (parameter.Name.Length > 0)
            {
                parameters.Add(parameter);
            }
        }

        return new(value, MimeContinuations.Join(parameters), count == MessageLimits.Parameters);
    }

    private string ReadValue()
    {
        var value = new StringBuilder();
        for (SkipSpace(); _at < _text.Length && _text[_at] != ';'; SkipSpace())
        {
            // "text / plain" is one value. Once the value is complete, any further text counts as a parameter, even without a semicolon before it.
            var isWhole = value.Length > 0 && value[^1] != '/' && _text[_at] != '/';
            if (isWhole || IsParameter())
            {
                break;
            }

            for (; _at < _text.Length && _text[_at] is not (';' or ' ' or '\t' or '('); _at++)
            {
                // Some senders put the value in quotes, which are left out.
                _ = _text[_at] == '"' ? value : value.Append(_text[_at]);
            }
        }

        return value.ToString();
    }

    // Reads the next parameter. Returns false at the end of the text. If a parameter is malformed, its name is empty.
    private bool TryReadParameter(out (string Name, string Value) parameter)
    {
        parameter = ("", "");
        for (SkipSpace(); _at < _text.Length && _text[_at] == ';'; SkipSpace())
        {
            _at++;
        }

        if (_at == _text.Length)
        {
            return false;
        }

        var begin = _at;
        while (_at < _text.Length && _text[_at] is not (';' or '=' or ' ' or '\t' or '('))
        {
            _at++;
        }

        var name = _text[begin.._at];
        SkipSpace();
        if (_at < _text.Length && _text[_at] == '=')
        {
            _at++;
            SkipSpace();
            parameter = (name, _at < _text.Length && _text[_at] == '"' ? ReadQuoted() : ReadUnquoted(name));
        }

        return true;
    }

    private string ReadQuoted()
    {
        var value = new StringBuilder();
        for (_at++; _at < _text.Length && _text[_at] != '"'; _at++)
        {
            _at += _text[_at] == '\\' && _at + 1 < _text.Length ? 1 : 0;
            value.Append(_text[_at]);
        }

        _at = Math.Min(_at + 1, _text.Length);
        return value.ToString();
    }

    private string ReadUnquoted(string name)
    {
        // In a file name such as "report (final).pdf", parentheses are part of the value. In other values, such as "us-ascii (plain text)", they enclose a
        // comment.
        var isFile = name.Contains("name", StringComparison.OrdinalIgnoreCase);
        var begin = _at;
        while (_at < _text.Length && _text[_at] != ';' && (isFile || _text[_at] != '('))
        {
            var isSpace = _text[_at++] is ' ' or '\t';
            if (isSpace && IsParameter())
            {
                break;
            }
        }

        return _text[begin.._at].TrimEnd(' ', '\t');
    }

    // True if the next characters are a parameter's name and "=".
    private bool IsParameter()
    {
        var rest = _text.AsSpan(_at);
        var length = rest.IndexOfAnyExcept(Attribute);
        return length > 0 && rest[length] == '=';
    }

    private void SkipSpace()
    {
        for (; _at < _text.Length && _text[_at] is ' ' or '\t' or '('; _at++)
        {
            // Skips a comment. A parenthesis that is never closed does not begin a comment.
            for (var depth = _text[_at] == '(' && _at < _lastParenthesis ? 1 : 0; depth > 0 && _at < _lastParenthesis;)
            {
                var octet = _text[++_at];
                depth += octet == '(' ? 1 : octet == ')' ? -1 : 0;
                _at += octet == '\\' && _at + 1 < _lastParenthesis ? 1 : 0;
            }
        }
    }
}
