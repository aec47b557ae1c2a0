namespace MailProxy.Dev.Agent.State;

/// <summary>The embedded agent's key-value store, with the Consul indexes that blocking queries need. Immutable.</summary>
internal sealed record KvTable
{
    // The table remembers the indexes of the last 10,000 deletions. For older deletions, only the highest index is kept.
    private const int MaxTombstones = 10_000;

    // Consul's default of TombstoneTTL.
    private static readonly TimeSpan TombstoneTtl = TimeSpan.FromMinutes(15);

    public static readonly KvTable Empty = new();

    public ImmutableSortedDictionary<string, KvPair> Entries { get; private init; } = ImmutableSortedDictionary.Create<string, KvPair>(StringComparer.Ordinal);

    /// <summary>The index of the last change of any key.</summary>
    public ulong LastIndex { get; private init; }

    /// <summary>For each deleted key, the index of its deletion. Queries for a prefix need these indexes to notice deletions.</summary>
    private ImmutableDictionary<string, ulong> Tombstones { get; init; } = ImmutableDictionary.Create<string, ulong>(StringComparer.Ordinal);

    /// <summary>The highest index among the deletions that were dropped from <see cref="Tombstones"/>.</summary>
    private ulong Reaped { get; init; }

    /// <summary>When the deletions up to each index are forgotten, oldest first.</summary>
    private ImmutableList<(DateTimeOffset At, ulong Index)> Expiries { get; init; } = [];

    /// <summary>The index of the last deletion.</summary>
    private ulong LastDeleted { get; init; }

    public static KvTable Restore(IEnumerable<KvPair> entries, ulong index) => Empty with
    {
        // Sessions are not saved, so no key is locked after a restart.
        Entries = Empty.Entries.AddRange(entries.Select(e => KeyValuePair.Create(e.Key, e with { Session = null }))),
        LastIndex = index,
        Reaped = index,
        LastDeleted = index,
    };

    public KvTable Set(KvPair entry, ulong index)
    {
        var created = Entries.TryGetValue(entry.Key, out var old) ? old.CreateIndex : index;
        return this with { Entries = Entries.SetItem(entry.Key, entry with { CreateIndex = created, ModifyIndex = index }), LastIndex = index };
    }

    public KvTable Remove(string key, ulong index)
    {
        var full = Tombstones.Count >= MaxTombstones;
        return this with
        {
            Entries = Entries.Remove(key),
            Tombstones = full ? Tombstones.Clear() : Tombstones.SetItem(key, index),
            Reaped = full ? index : Reaped,
            LastIndex = index,
            LastDeleted = index,
        };
    }

    /// <summary>Forgets old deletions, so that a folder's index can go back, as in Consul. A deletion's time begins with the next call.</summary>
    public KvTable Expire(DateTimeOffset now)
    {
        var isTimed = LastDeleted == 0 || (!Expiries.IsEmpty && Expiries[^1].Index == LastDeleted);
        if (!isTimed)
        {
            return (this with { Expiries = Expiries.Add((now + TombstoneTtl, LastDeleted)) }).Expire(now);
        }

        var due = Expiries.TakeWhile(expiry => expiry.At <= now).ToList();
        if (due is not [.., var (_, index)])
        {
            return this;
        }

        return this with
        {
            Tombstones = Tombstones.RemoveRange(Tombstones.Where(tombstone => tombstone.Value <= index).Select(tombstone => tombstone.Key)),
            Expiries = Expiries.RemoveRange(0, due.Count),
            Reaped = Reaped <= index ? 0 : Reaped,
            LastDeleted = LastDeleted <= index ? 0 : LastDeleted,
        };
    }

    /// <summary>
    /// Returns a key's entry, and the index of its last change. For a missing key, the entry is null, and the index is that of the last change to any key.
    /// </summary>
    public (KvPair? Entry, ulong Index) Get(string key) =>
        Entries.TryGetValue(key, out var entry) ? (entry, entry.ModifyIndex) : (null, Math.Max(1, LastIndex));

    /// <summary>
    /// Returns the entries whose keys begin with the prefix, and a Consul index. The index is that of the last write or deletion under the prefix. If nothing
    /// was ever written there, it is the index of the last change to any key.
    /// </summary>
    public (IReadOnlyList<KvPair> Entries, ulong Index) List(string prefix)
    {
        List<KvPair> found = [.. Entries.Values.Where(e => Begins(e.Key, prefix))];
        var written = found.Count == 0 ? 0 : found.Max(e => e.ModifyIndex);
        var deleted = Tombstones.Where(t => Begins(t.Key, prefix)).Select(t => t.Value).DefaultIfEmpty(Reaped).Max();
        var index = Math.Max(written, deleted);
        return (found, index != 0 ? index : Math.Max(1, LastIndex));
    }

    /// <summary>Consul compares octets, so a prefix may end with the first octet of a character. That one is still percent-encoded here.</summary>
    public static bool Begins(string key, string prefix) => prefix is [.., '%', >= 'C' and <= 'F', _]
        ? key.StartsWith(prefix[..^3], StringComparison.Ordinal)
            && Uri.EscapeDataString(key[(prefix.Length - 3)..]).StartsWith(prefix[^3..], StringComparison.Ordinal)
        : key.StartsWith(prefix, StringComparison.Ordinal);
}
