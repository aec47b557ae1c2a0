namespace MailProxy.Proxy.Splice;

/// <summary>Counts the sessions by the store and server that they were sent to. Not thread-safe.</summary>
internal sealed class SessionsByStore
{
    // A store keeps its health object when the routes change, and a reference is the cheapest key. Its counters are few.
    private readonly Dictionary<object, List<Counter>> _byStore = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns the counter that the session must lower at its end.</summary>
    public Counter Add(StoreNode store)
    {
        if (!_byStore.TryGetValue(store.Health, out var counters))
        {
            foreach (var (unused, _) in _byStore.Where(one => one.Value.TrueForAll(counter => counter.Sessions == 0)).ToList())
            {
                _byStore.Remove(unused);
            }

            _byStore[store.Health] = counters = [];
        }

        foreach (var counter in counters)
        {
            var known = counter.Store;
            if (ReferenceEquals(known, store) || (known.Id == store.Id && known.Server == store.Server && known.OnlyServer == store.OnlyServer))
            {
                counter.Sessions++;
                return counter;
            }
        }

        counters.RemoveAll(counter => counter.Sessions == 0);
        counters.Add(new(store));
        return counters[^1];
    }

    public List<(StoreNode Store, int Sessions)> Read() =>
        [.. from counters in _byStore.Values from counter in counters where counter.Sessions > 0 select (counter.Store, counter.Sessions)];

    internal sealed class Counter(StoreNode store)
    {
        public StoreNode Store => store;

        public int Sessions { get; set; } = 1;
    }
}
