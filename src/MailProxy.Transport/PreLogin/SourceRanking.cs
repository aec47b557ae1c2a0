namespace MailProxy.Transport.PreLogin;

/// <summary>
/// Orders the sources of connections for eviction: those that hold most come first. Ordinary sources count as equal, or a flood of silent connections from
/// thousands of addresses would evict each user's handshake, which takes more memory. Among them, the source that has lost most connections comes first,
/// and then the one with the oldest connection. Use it only under the budget's lock.
/// </summary>
internal sealed class SourceRanking(TimeProvider time)
{
    // The counts of evictions begin anew when so many networks have one, or after this time without an eviction.
    private const int MostRemembered = 20_000;
    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(1);

    private static readonly Comparer<Source> Order = Comparer<Source>.Create(static (one, other) => one.Rank.CompareTo(other.Rank));

    private readonly Dictionary<ClientNetwork, Source> _byNetwork = [];
    private readonly SortedSet<Source> _ranked = new(Order);
    private readonly Dictionary<ClientNetwork, int> _evictions = [];
    private long _evictedAt;

    /// <summary>The next connection to evict, or null if there is none.</summary>
    public PreLoginCharge? First => _ranked.Min?.Oldest;

    public Source? Find(ClientNetwork? network) => network is { } known ? _byNetwork.GetValueOrDefault(known) : null;

    public void Add(PreLoginCharge charge)
    {
        Source source;
        if (charge.Network is { } network)
        {
            source = CollectionsMarshal.GetValueRefOrAddDefault(_byNetwork, network, out _) ??= new Source();
            source.Evictions = _evictions.GetValueOrDefault(network);
        }
        else
        {
            source = new Source();
        }

        charge.Source = source;
        source.Connections.AddLast(charge.InSource);
        Grow(charge, charge.Bytes);
    }

    public void Grow(PreLoginCharge charge, long bytes)
    {
        charge.Source!.Bytes += bytes;
        Sort(charge.Source);
    }

    /// <summary>Call this before <see cref="Remove"/>.</summary>
    public void NoteEviction(PreLoginCharge charge)
    {
        if (_evictions.Count >= MostRemembered || time.GetElapsedTime(_evictedAt) > Calm)
        {
            _evictions.Clear();
        }

        _evictedAt = time.GetTimestamp();
        if (charge.Network is { } network)
        {
            charge.Source!.Evictions = ++CollectionsMarshal.GetValueRefOrAddDefault(_evictions, network, out _);
        }
    }

    public void Remove(PreLoginCharge charge)
    {
        var source = charge.Source!;
        charge.Source = null;
        source.Connections.Remove(charge.InSource);
        source.Bytes -= charge.Bytes;
        if (source.Connections.Count > 0)
        {
            Sort(source);
            return;
        }

        _ranked.Remove(source);
        if (charge.Network is { } network)
        {
            _byNetwork.Remove(network);
        }
    }

    private void Sort(Source source)
    {
        var rank = (-Math.Max(source.Bytes, Source.OrdinaryBytes), -source.Evictions, source.Oldest.Number);
        if (rank == source.Rank)
        {
            return;
        }

        if (source.Rank != default)
        {
            _ranked.Remove(source);
        }

        source.Rank = rank;
        _ranked.Add(source);
    }
}
