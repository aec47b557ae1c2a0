using System.Collections;

namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// A large dictionary whose copies share all but the shards in which they differ. Any thread may read a copy that nobody changes.
/// With a million pins, an ImmutableDictionary takes more than twice the memory, and a million objects for the collector.
/// </summary>
internal sealed class ShardedMap<T> : IReadOnlyDictionary<string, T>
{
    private const int Shards = 1024;

    private readonly Dictionary<string, T>[] _shards;
    private readonly bool[] _isOwn = new bool[Shards];

    private ShardedMap(Dictionary<string, T>[] shards, int count) => (_shards, Count) = (shards, count);

    public int Count { get; private set; }

    public IEnumerable<string> Keys => _shards.SelectMany(shard => shard.Keys);

    public IEnumerable<T> Values => _shards.SelectMany(shard => shard.Values);

    public T this[string key] => _shards[ShardOf(key)][key];

    public static ShardedMap<T> Of(IReadOnlyDictionary<string, T> values) => values is ShardedMap<T> map
        ? map.Copy()
        : new ShardedMap<T>([.. Enumerable.Repeat(new Dictionary<string, T>(StringComparer.Ordinal), Shards)], 0).SetAll(values);

    public ShardedMap<T> Copy()
    {
        Array.Clear(_isOwn);
        return new([.. _shards], Count);
    }

    public bool ContainsKey(string key) => _shards[ShardOf(key)].ContainsKey(key);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out T value) => _shards[ShardOf(key)].TryGetValue(key, out value);

    /// <param name="stored">The map's own copy of the key.</param>
    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string stored, [MaybeNullWhen(false)] out T value) =>
        _shards[ShardOf(key)].GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(key, out stored, out value);

    public void Set(string key, T value)
    {
        var shard = Own(key);
        Count -= shard.Count;
        shard[key] = value;
        Count += shard.Count;
    }

    /// <summary>Returns this map.</summary>
    public ShardedMap<T> SetAll(IEnumerable<KeyValuePair<string, T>> values)
    {
        foreach (var (key, value) in values)
        {
            Set(key, value);
        }

        return this;
    }

    public void Remove(string key) => Count -= Count > 0 && ContainsKey(key) && Own(key).Remove(key) ? 1 : 0;

    public IEnumerator<KeyValuePair<string, T>> GetEnumerator() => _shards.SelectMany(shard => shard).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int ShardOf(string key) => key.GetHashCode(StringComparison.Ordinal) & (Shards - 1);

    private Dictionary<string, T> Own(string key)
    {
        var index = ShardOf(key);
        if (!_isOwn[index])
        {
            (_shards[index], _isOwn[index]) = (new(_shards[index], StringComparer.Ordinal), true);
        }

        return _shards[index];
    }
}
