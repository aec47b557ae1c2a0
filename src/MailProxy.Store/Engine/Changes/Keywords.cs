namespace MailProxy.Store.Engine.Changes;

/// <summary>Keywords that differ only in case are equal (RFC 9051 2.3.2), and the first spelling is kept.</summary>
internal static class Keywords
{
    // The maximum length of a keyword in characters. Cyrus and Dovecot have similar limits.
    public const int MaxLength = 250;

    /// <summary>Checks a client's keywords and removes duplicates.</summary>
    /// <exception cref="StoreFaultException">There are too many keywords, or a keyword is invalid.</exception>
    public static ImmutableArray<string> From(IReadOnlyList<string> words, int most)
    {
        var keywords = Union([], words);
        CheckCount(keywords.Length, most);
        return keywords.Any(word => word.Length is 0 or > MaxLength || word.Any(char.IsControl))
            ? throw new StoreFaultException(StoreFaultKind.Limit, $"A keyword is empty, has control characters or is longer than {MaxLength}.")
            : keywords;
    }

    public static void CheckCount(int count, int most)
    {
        if (count > most)
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"A message can have {most} keywords at most.");
        }
    }

    public static ImmutableArray<string> Union(ImmutableArray<string> present, IReadOnlyList<string> added)
        => added.Count == 0 ? present : [.. present.Concat(added).Distinct(StringComparer.OrdinalIgnoreCase)];

    public static ImmutableArray<string> Except(ImmutableArray<string> present, ImmutableArray<string> removed)
        => removed.IsEmpty ? present : [.. present.Where(word => !removed.Contains(word, StringComparer.OrdinalIgnoreCase))];
}
