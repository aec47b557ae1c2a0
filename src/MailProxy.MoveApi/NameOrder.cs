namespace MailProxy.MoveApi;

/// <summary>Sorts names as their octets in UTF-8, which is the order of a store's lists.</summary>
public sealed class NameOrder : IComparer<string>
{
    public static NameOrder Instance { get; } = new();

    public int Compare(string? x, string? y)
    {
        var left = x.AsSpan();
        var right = y.AsSpan();
        var common = left.CommonPrefixLength(right);
        if (common == left.Length || common == right.Length)
        {
            return left.Length.CompareTo(right.Length);
        }

        return RankOf(left[common]).CompareTo(RankOf(right[common]));
    }

    // Surrogates stand for the highest characters, but have lower numbers than U+E000 to U+FFFF.
    private static int RankOf(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
}
