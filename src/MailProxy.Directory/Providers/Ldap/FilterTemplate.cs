namespace MailProxy.Directory.Providers.Ldap;

// template    = an RFC 4515 filter whose values may contain placeholders
// placeholder = "{user}" / "{local}" / "{domain}"

/// <summary>A search filter with placeholders for a user's name. The name is always escaped, so that it cannot change the filter.</summary>
internal sealed partial class FilterTemplate
{
    /// <summary>The maximum length of a filter in characters. Real filters are much shorter.</summary>
    public const int MaxCharacters = 4096;

    private static readonly string[] Placeholders = ["{user}", "{local}", "{domain}"];
    private readonly string _text;

    private FilterTemplate(string text) => _text = text;

    public bool NamesUser => _text.Contains("{user}", StringComparison.Ordinal) || _text.Contains("{local}", StringComparison.Ordinal);

    public bool NamesDomain => _text.Contains("{domain}", StringComparison.Ordinal);

    /// <summary>Checks the placeholders and the parentheses of a filter. Only the LDAP server can find other errors in a filter.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out FilterTemplate? template, [NotNullWhen(false)] out string? error)
    {
        template = null;
        error = FindProblem(text);
        if (error is null)
        {
            template = new FilterTemplate(text);
        }

        return template is not null;
    }

    /// <remarks>All placeholders are replaced at once, so that the text "{domain}" in a user's name stays as it is.</remarks>
    public string For(LdapName name)
    {
        var filter = new StringBuilder(_text.Length + (3 * name.Text.Length));
        for (var at = 0; at < _text.Length;)
        {
            var placeholder = _text[at] == '{' ? Array.Find(Placeholders, one => string.CompareOrdinal(_text, at, one, 0, one.Length) == 0) : null;
            if (placeholder is null)
            {
                filter.Append(_text[at++]);
                continue;
            }

            FilterValue.Append(filter, placeholder switch { "{user}" => name.Text, "{local}" => name.Local, _ => name.Domain });
            at += placeholder.Length;
        }

        return filter.ToString();
    }

    /// <summary>
    /// Returns a filter that finds every entry which this one finds for some name. It tests for presence (RFC 4515 3), because many attributes have no rule
    /// for substrings.
    /// </summary>
    public string ForAll() => ItemWithPlaceholder().Replace(_text, "(${attribute}=*)");

    [GeneratedRegex(@"\((?<attribute>[\w.;-]+)[^(){]*\{[^()]*\)")]
    private static partial Regex ItemWithPlaceholder();

    private static string? FindProblem(string text)
    {
        if (text.Length > MaxCharacters)
        {
            return $"is longer than {MaxCharacters} characters";
        }

        if (!text.StartsWith('(') || !text.EndsWith(')'))
        {
            return "is not a filter in parentheses, like (mail={user})";
        }

        var depth = 0;
        for (var at = 0; at < text.Length; at++)
        {
            depth += text[at] switch { '(' => 1, ')' => -1, _ => 0 };
            if (depth <= 0 && at < text.Length - 1)
            {
                return "has too many closing parentheses";
            }

            if (text[at] == '{' && !Array.Exists(Placeholders, one => string.CompareOrdinal(text, at, one, 0, one.Length) == 0))
            {
                return "has an unknown placeholder; use {user}, {local} or {domain} (a brace itself is \\7b)";
            }
        }

        return depth == 0 ? null : "lacks a closing parenthesis";
    }
}
