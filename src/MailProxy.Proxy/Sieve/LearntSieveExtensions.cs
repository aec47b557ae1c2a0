namespace MailProxy.Proxy.Sieve;

/// <summary>
/// Remembers which Sieve extensions each store has, from its latest greeting. Before login, clients are offered the extensions that all stores have. After
/// login, clients ask their own store.
/// </summary>
internal sealed class LearntSieveExtensions
{
    // The maximum number of stores that are remembered. This is more than any real cluster has.
    private const int MostStores = 10_000;

    private readonly ConcurrentDictionary<string, (string Sieve, string Notify)> _byStore = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile Common _common = new("", "");

    /// <summary>True when at least one store has sent its greeting.</summary>
    public bool IsKnown => !_byStore.IsEmpty;

    /// <summary>The extensions that every store has, separated by spaces (RFC 5804 1.7, SIEVE).</summary>
    public string Sieve => _common.Sieve;

    /// <summary>The notification methods that every store has (RFC 5804 1.7, NOTIFY), or empty if there are none.</summary>
    public string Notify => _common.Notify;

    /// <summary>Records the extensions from a store's greeting. Thread-safe.</summary>
    public void Learn(string store, string sieve, string notify)
    {
        if (_byStore.TryGetValue(store, out var known) ? known == (sieve, notify) : _byStore.Count >= MostStores)
        {
            return;
        }

        lock (_gate)
        {
            _byStore[store] = (sieve, notify);
            var all = _byStore.Values.ToArray();
            _common = new Common(CommonOf(all.Select(one => one.Sieve)), CommonOf(all.Select(one => one.Notify)));
        }
    }

    private static string CommonOf(IEnumerable<string> lists) => string.Join(
        ' ',
        lists.Select(list => list.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Aggregate((left, right) => [.. left.Intersect(right, StringComparer.OrdinalIgnoreCase)])
            .Order(StringComparer.OrdinalIgnoreCase));

    private sealed record Common(string Sieve, string Notify);
}
