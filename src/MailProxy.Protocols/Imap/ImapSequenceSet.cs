namespace MailProxy.Protocols.Imap;

/// <summary>
/// A set of messages (RFC 9051 9): <c>sequence-set = (seq-number / seq-range) *("," ...)</c>, <c>seq-range = seq-number ":" seq-number</c>,
/// <c>seq-number = nz-number / "*"</c>.
/// </summary>
public sealed class ImapSequenceSet
{
    // In a set, "*" means the largest number in the mailbox. It is stored as 0, because no message has that number.
    private const uint Largest = 0;

    private readonly List<(uint First, uint Last)> _ranges;

    private ImapSequenceSet(List<(uint First, uint Last)> ranges) => _ranges = ranges;

    /// <summary>Reads a set. Returns false if the set is invalid or has too many ranges (more than <paramref name="limit"/>).</summary>
    public static bool TryRead(ref ImapArgumentReader reader, int limit, out ImapSequenceSet set)
    {
        set = null!;
        var ranges = new List<(uint, uint)>();
        var ahead = reader;
        do
        {
            if (ranges.Count == limit || !TryReadNumber(ref ahead, out var first))
            {
                return false;
            }

            var last = first;
            if (ahead.TryRead((byte)':') && !TryReadNumber(ref ahead, out last))
            {
                return false;
            }

            ranges.Add((first, last));
        }
        while (ahead.TryRead((byte)','));

        reader = ahead;
        set = new(ranges);
        return true;
    }

    /// <summary>
    /// Returns the ranges in ascending order. The number <paramref name="largest"/> replaces <c>*</c>. Ranges that overlap or touch are merged. If
    /// <paramref name="largest"/> is 0, the mailbox is empty, and the result has no ranges.
    /// </summary>
    public IReadOnlyList<(uint First, uint Last)> Ranges(uint largest)
    {
        var joined = new List<(uint First, uint Last)>();
        if (largest == 0)
        {
            return joined;
        }

        foreach (var (first, last) in _ranges.Select(range => Ordered(range, largest)).Order())
        {
            if (joined is [.., var before] && first <= before.Last + 1UL)
            {
                joined[^1] = (before.First, Math.Max(before.Last, last));
            }
            else
            {
                joined.Add((first, last));
            }
        }

        return joined;
    }

    /// <summary>Writes ascending numbers as a set, for example <c>1:3,5</c>.</summary>
    public static string Format(IEnumerable<uint> ascending)
    {
        var text = new StringBuilder();
        uint first = 0, last = 0;
        foreach (var number in ascending.Append(0U))
        {
            if (first != 0 && number == last + 1)
            {
                last = number;
                continue;
            }

            if (first != 0)
            {
                text.Append(text.Length == 0 ? "" : ",").Append(CultureInfo.InvariantCulture, $"{first}");
                _ = first == last ? text : text.Append(CultureInfo.InvariantCulture, $":{last}");
            }

            first = last = number;
        }

        return text.ToString();
    }

    private static (uint First, uint Last) Ordered((uint First, uint Last) range, uint largest)
    {
        var first = range.First == Largest ? largest : range.First;
        var last = range.Last == Largest ? largest : range.Last;

        // The greater number may come first (RFC 9051 9). In a mailbox of 5 messages, "9:*" means 5:9 and includes message 5.
        return first <= last ? (first, last) : (last, first);
    }

    private static bool TryReadNumber(ref ImapArgumentReader reader, out uint number)
    {
        number = Largest;
        return reader.TryRead((byte)'*')
            || (reader.TryReadWhile(ImapOctets.Digits, out var digits) && Utf8Parser.TryParse(digits, out number, out var used) && used == digits.Length
                && number != 0);
    }
}
