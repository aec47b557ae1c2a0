namespace MailProxy.Store.Imap.Session;

/// <summary>The UIDs of the messages that are \Recent in this session (RFC 3501 2.3.2). Each message is \Recent in one session only.</summary>
internal sealed class RecentMessages
{
    // The ranges are in ascending order and do not overlap. End is the first UID after the range.
    private readonly List<(uint First, uint End)> _ranges = [];

    public IReadOnlyList<(uint First, uint End)> Ranges => _ranges;

    /// <summary>Adds a range of UIDs. The new range may overlap the range that was added last, but must not begin before that range.</summary>
    public void Add(uint first, uint end)
    {
        var last = _ranges is [.., var before] ? before : default;
        if (end <= Math.Max(first, last.End))
        {
            return;
        }

        if (last.End > 0 && first <= last.End)
        {
            _ranges[^1] = (last.First, end);
        }
        else
        {
            _ranges.Add((first, end));
        }
    }

    public bool Contains(uint uid)
    {
        int low = 0, high = _ranges.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _ranges[middle].End <= uid ? (middle + 1, high) : (low, middle);
        }

        return low < _ranges.Count && _ranges[low].First <= uid;
    }
}
