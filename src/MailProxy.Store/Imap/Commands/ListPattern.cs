namespace MailProxy.Store.Imap.Commands;

/// <summary>A LIST pattern, in which <c>*</c> matches any text, and <c>%</c> matches any text without a separator (RFC 9051 6.3.9).</summary>
/// <remarks>
/// The match follows all possibilities at once, as a set of bits. Bit n means that the name so far matches the pattern up to its nth plain character. So each
/// character of a name costs one step for each 64 characters of the pattern.
/// </remarks>
internal sealed class ListPattern
{
    private const int WordBits = 64;

    // For each character, the bits that it can reach from the bit below.
    private readonly Dictionary<char, ulong[]> _letters = [];

    // The bits that stay set, because a wildcard follows: any wildcard, or a star.
    private readonly ulong[] _wildcards;
    private readonly ulong[] _stars;
    private readonly ulong[] _none;
    private readonly int _length;

    /// <param name="pattern">The reference and the pattern, joined and decoded from modified UTF-7.</param>
    public ListPattern(string pattern)
    {
        var words = (pattern.Count(letter => letter is not ('*' or '%')) / WordBits) + 1;
        (_wildcards, _stars, _none) = (new ulong[words], new ulong[words], new ulong[words]);
        foreach (var letter in pattern)
        {
            if (letter is '*' or '%')
            {
                Set(_wildcards, _length);
                Set(letter == '*' ? _stars : _wildcards, _length);
            }
            else
            {
                Set(_letters[letter] = _letters.GetValueOrDefault(letter) ?? new ulong[words], ++_length);
            }
        }
    }

    /// <summary>Replaces each run of wildcards with the one wildcard that means the same.</summary>
    public static string JoinWildcards(string pattern)
    {
        var joined = new char[pattern.Length];
        var length = 0;
        foreach (var letter in pattern)
        {
            var isRun = letter is '*' or '%' && length > 0 && joined[length - 1] is '*' or '%';
            length += isRun ? 0 : 1;
            joined[length - 1] = isRun && letter == '%' ? joined[length - 1] : letter;
        }

        return new(joined, 0, length);
    }

    /// <summary>True if the pattern matches the whole name. INBOX as the name's first level matches in any case (RFC 9051 5.1).</summary>
    public bool Matches(string name)
    {
        var caseless = name == MailboxName.Inbox || MailboxName.IsBelow(name, MailboxName.Inbox) ? MailboxName.Inbox.Length : 0;
        Span<ulong> reached = stackalloc ulong[_none.Length];
        reached[0] = 1;
        var any = name.Length >= _length ? 1UL : 0;
        for (var i = 0; i < name.Length && any != 0; i++)
        {
            var letter = BitsOf(name[i]);
            var lower = i < caseless ? BitsOf(char.ToLowerInvariant(name[i])) : _none;
            var staying = name[i] == '/' ? _stars : _wildcards;
            var carry = any = 0;
            for (var word = 0; word < reached.Length; word++)
            {
                var before = reached[word];
                any |= reached[word] = (((before << 1) | carry) & (letter[word] | lower[word])) | (before & staying[word]);
                carry = before >> (WordBits - 1);
            }
        }

        return ((reached[_length / WordBits] >> (_length % WordBits)) & 1) == 1;
    }

    private static void Set(ulong[] bits, int bit) => bits[bit / WordBits] |= 1UL << (bit % WordBits);

    private ulong[] BitsOf(char letter) => _letters.TryGetValue(letter, out var bits) ? bits : _none;
}
