namespace MailProxy.Store.Sieve;

/// <summary>Compares strings for one run of a script (RFC 5228 2.7, RFC 5231), and limits the work of that run.</summary>
internal sealed class SieveMatcher
{
    public const string Octet = "i;octet";
    public const string CaseMap = "i;ascii-casemap";
    public const string Numeric = "i;ascii-numeric";

    // The limit on the work of one run. A step costs about as much as comparing one octet. This many steps take less than a second.
    private const long MaxSteps = 100_000_000;
    private const int StepsOfACall = 50;

    private long _steps;

    /// <summary>
    /// The results of the last successful <c>:matches</c>. Item 0 is the whole matched text. Each further item is the text that one wildcard matched
    /// (RFC 5229 3.2).
    /// </summary>
    public IReadOnlyList<string> Groups { get; private set; } = [];

    /// <exception cref="SieveException">The run has used up its steps.</exception>
    public void Spend(SieveNode node, long steps)
    {
        if ((_steps += steps) > MaxSteps)
        {
            throw new SieveException(node.Line, "the script takes too long.");
        }
    }

    public bool Matches(SieveNode test, IEnumerable<string> values, IEnumerable<string> keys)
    {
        var comparator = test.ValueOf("comparator")?.Text ?? CaseMap;
        var wanted = keys.Select(key => Fold(OctetsOf(test, key), comparator)).ToList();
        foreach (var value in test.Tag("match") == ":count" ? [values.Count().ToString(CultureInfo.InvariantCulture)] : values)
        {
            var octets = OctetsOf(test, value);
            var folded = Fold(octets, comparator);
            foreach (var key in wanted)
            {
                Spend(test, StepsOfACall + key.Length + (folded.Length * (1L + (key.Length / 8)) / 4));
                var isMatch = test.Tag("match") switch
                {
                    ":contains" => folded.AsSpan().IndexOf(key) >= 0,
                    ":matches" => MatchesPattern(test, octets, folded, key),
                    _ => Holds(test.ValueOf("match")?.Text ?? "eq", comparator == Numeric ? CompareNumbers(folded, key) : folded.SequenceCompareTo(key)),
                };
                if (isMatch)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static byte[] Fold(byte[] octets, string comparator) =>
        comparator == CaseMap ? Array.ConvertAll(octets, octet => octet is >= (byte)'a' and <= (byte)'z' ? (byte)(octet - 32) : octet) : octets;

    private static bool Holds(string relation, int order) => relation.ToLowerInvariant() switch
    {
        "gt" => order > 0,
        "ge" => order >= 0,
        "lt" => order < 0,
        "le" => order <= 0,
        "ne" => order != 0,
        _ => order == 0,
    };

    // A string that does not begin with a digit counts as positive infinity (RFC 4790 9.1.1).
    private static int CompareNumbers(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        left = Digits(left);
        right = Digits(right);
        if (left.IsEmpty || right.IsEmpty)
        {
            return left.IsEmpty.CompareTo(right.IsEmpty);
        }

        left = left.TrimStart((byte)'0');
        right = right.TrimStart((byte)'0');
        return left.Length == right.Length ? left.SequenceCompareTo(right) : left.Length - right.Length;

        static ReadOnlySpan<byte> Digits(ReadOnlySpan<byte> text) =>
            text.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var end ? text[..end] : text;
    }

    private byte[] OctetsOf(SieveNode test, string text)
    {
        Spend(test, StepsOfACall + text.Length);
        return Encoding.UTF8.GetBytes(text);
    }

    // After a mismatch, the search backtracks only to the last "*". So the time is at most proportional to the text's length times the pattern's length.
    private bool MatchesPattern(SieveNode test, byte[] original, byte[] text, byte[] pattern)
    {
        List<(int Start, int End)> groups = [(0, text.Length)];
        var (at, next, star, afterStar) = (0, 0, 0, 0);
        while (at < text.Length || next < pattern.Length)
        {
            Spend(test, 2);
            var symbol = next < pattern.Length ? pattern[next] : -1;
            var width = symbol == '\\' && next + 1 < pattern.Length ? 2 : 1;
            if (symbol == '*')
            {
                (star, afterStar) = (groups.Count, ++next);
                groups.Add((at, at));
            }
            else if (symbol >= 0 && at < text.Length && (symbol == '?' || pattern[next + width - 1] == text[at]))
            {
                if (symbol == '?')
                {
                    groups.Add((at, at + 1));
                }

                (at, next) = (at + 1, next + width);
            }
            else if (star > 0 && at < text.Length)
            {
                groups.RemoveRange(star + 1, groups.Count - star - 1);
                (at, next) = (groups[star].End + 1, afterStar);
                groups[star] = (groups[star].Start, at);
            }
            else
            {
                return false;
            }
        }

        // The test "body" sets no variables (RFC 5173 6).
        Groups = test.Name == "body" ? Groups : groups.ConvertAll(group => Encoding.UTF8.GetString(original, group.Start, group.End - group.Start));
        return true;
    }
}
