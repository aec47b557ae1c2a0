namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>Finds the name that the operator probably meant by a misspelt name.</summary>
public static class NearestName
{
    // One typing mistake is allowed for every four letters. A name with more mistakes is probably a different word.
    private const int LettersPerMistake = 4;

    // Two names also match if one is the beginning of the other. The shorter name needs at least three letters, because two would match too many names.
    private const int ShortestBeginning = 3;

    /// <summary>Returns null if no known name is similar.</summary>
    public static string? Find(string written, IEnumerable<string> known)
    {
        var word = Plain(written);
        var names = known.Select(name => (Name: name, Plain: Plain(name))).ToList();

        // Of two names that are equally near, the one with the same beginning wins: "ofline" means offline, and not online.
        var (nearest, distance) = names.OrderByDescending(name => word.AsSpan().CommonPrefixLength(name.Plain))
            .Select(name => (name.Name, Distance: Distance(word, name.Plain))).OrderBy(name => name.Distance).FirstOrDefault();
        if (nearest is not null && distance <= Math.Max(1, word.Length / LettersPerMistake) && distance < word.Length)
        {
            return nearest;
        }

        return word.Length < ShortestBeginning ? null : names.Find(name =>
            name.Plain.Length >= ShortestBeginning
                && (name.Plain.StartsWith(word, StringComparison.Ordinal) || word.StartsWith(name.Plain, StringComparison.Ordinal))).Name;
    }

    /// <summary>Counts typing mistakes (Damerau-Levenshtein distance): letters that are missing, added, wrong or exchanged with the next letter.</summary>
    public static int Distance(string left, string right)
    {
        var (before, last, next) = (new int[right.Length + 1], new int[right.Length + 1], new int[right.Length + 1]);
        for (var j = 0; j <= right.Length; j++)
        {
            last[j] = j;
        }

        for (var i = 1; i <= left.Length; i++)
        {
            next[0] = i;
            for (var j = 1; j <= right.Length; j++)
            {
                var wrong = last[j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1);
                next[j] = Math.Min(wrong, Math.Min(last[j], next[j - 1]) + 1);
                if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1])
                {
                    next[j] = Math.Min(next[j], before[j - 2] + 1);
                }
            }

            (before, last, next) = (last, next, before);
        }

        return last[right.Length];
    }

    // Names are compared by their letters and digits only, because other products write host_name or host-name.
    private static string Plain(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
}
