namespace MailProxy.Store.Imap.Search;

/// <summary>A text to search for, in the form that <see cref="CanonicalDecomposition"/> makes. Case is ignored.</summary>
internal sealed class SearchTerm
{
    // The runtime's search is fastest, but its worst time is the term's length times the text's length. So it gets only short terms.
    private const int ShortTerm = 32;

    private readonly string _upper = "";

    // For the search of Knuth, Morris and Pratt: if i + 1 characters have matched and the next one does not, item i says how many still match.
    private readonly int[] _fallbacks = [];

    public SearchTerm(string text)
    {
        Text = CanonicalDecomposition.Of(text);
        if (Text.Length > ShortTerm)
        {
            (_upper, _fallbacks) = (Text.ToUpperInvariant(), new int[Text.Length]);
            for (var i = 1; i < _upper.Length; i++)
            {
                _fallbacks[i] = Step(_fallbacks[i - 1], _upper[i]);
            }
        }
    }

    public string Text { get; }

    /// <summary>True if a decomposed text contains the term. The time is proportional to the text's length.</summary>
    public bool IsIn(string text)
    {
        var start = Text.Length <= ShortTerm ? Text : Text.AsSpan(0, char.IsLowSurrogate(Text[ShortTerm]) ? ShortTerm - 1 : ShortTerm);
        var begin = text.AsSpan().IndexOf(start, StringComparison.OrdinalIgnoreCase);
        if (begin < 0 || Text.Length <= ShortTerm)
        {
            return begin >= 0;
        }

        var matched = 0;
        Span<char> upper = stackalloc char[2];
        foreach (var rune in text.AsSpan(begin).EnumerateRunes())
        {
            foreach (var letter in upper[..Rune.ToUpperInvariant(rune).EncodeToUtf16(upper)])
            {
                if ((matched = Step(matched, letter)) == _upper.Length)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private int Step(int matched, char letter)
    {
        while (matched > 0 && _upper[matched] != letter)
        {
            matched = _fallbacks[matched - 1];
        }

        return _upper[matched] == letter ? matched + 1 : 0;
    }
}
