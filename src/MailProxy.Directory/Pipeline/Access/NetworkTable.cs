using System.Numerics;

namespace MailProxy.Directory.Pipeline.Access;

/// <summary>Finds the network of an address among many of one family, by a binary search.</summary>
/// <typeparam name="T">A number with as many bits as an address.</typeparam>
internal sealed class NetworkTable<T>
    where T : IBinaryInteger<T>, IUnsignedNumber<T>
{
    private static readonly int Bits = T.Zero.GetByteCount() * 8;

    private readonly List<Entry> _entries = [];

    public void Add(IPNetwork network, int line) => _entries.Add(new(NumberOf(network.BaseAddress), network.PrefixLength, line));

    /// <summary>Call this after the last <see cref="Add"/>. Of two networks that overlap, one lies within the other, and is dropped.</summary>
    public void Complete()
    {
        _entries.Sort();
        var kept = 0;
        for (var i = 0; i < _entries.Count; i++)
        {
            if (kept == 0 || !_entries[kept - 1].Contains(_entries[i].First))
            {
                _entries[kept++] = _entries[i];
            }
        }

        _entries.RemoveRange(kept, _entries.Count - kept);
        _entries.TrimExcess();
    }

    public (IPNetwork Network, int Line)? Find(IPAddress address)
    {
        var wanted = NumberOf(address);
        var (low, high) = (0, _entries.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_entries[middle].First <= wanted)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        if (low == 0 || !_entries[low - 1].Contains(wanted))
        {
            return null;
        }

        var found = _entries[low - 1];
        Span<byte> octets = stackalloc byte[Bits / 8];
        found.First.WriteBigEndian(octets);
        return (new IPNetwork(new IPAddress(octets), found.PrefixLength), found.Line);
    }

    private static T NumberOf(IPAddress address)
    {
        Span<byte> octets = stackalloc byte[Bits / 8];
        address.TryWriteBytes(octets, out _);
        return T.ReadBigEndian(octets, isUnsigned: true);
    }

    private readonly record struct Entry(T First, int PrefixLength, int Line) : IComparable<Entry>
    {
        // A shift by all bits would shift nothing.
        public bool Contains(T address) => PrefixLength == 0 || T.IsZero((address ^ First) >>> (Bits - PrefixLength));

        public int CompareTo(Entry other) =>
            First == other.First ? (PrefixLength, Line).CompareTo((other.PrefixLength, other.Line)) : First.CompareTo(other.First);
    }
}
