using System.Collections.Frozen;

namespace MailProxy.Proxy.Symptoms;

/// <summary>The listeners, or the stores, by their names. Thread-safe.</summary>
internal sealed class WatchedSubjects(int most)
{
    private readonly Lock _gate = new();

    // Each attempt looks a name up, and a new one is rare. A frozen dictionary hashes only the letters in which the names differ.
    private volatile FrozenDictionary<string, WatchedSubject> _byName = FrozenDictionary<string, WatchedSubject>.Empty;

    public IEnumerable<WatchedSubject> All => _byName.Values;

    /// <summary>Returns null for a new name if there are too many.</summary>
    public WatchedSubject? Of(string name)
    {
        if (_byName.TryGetValue(name, out var subject))
        {
            return subject;
        }

        return _byName.Count < most ? Add(name) : null;
    }

    private WatchedSubject Add(string name)
    {
        lock (_gate)
        {
            if (!_byName.ContainsKey(name))
            {
                _byName = _byName.Append(new(name, new(name))).ToFrozenDictionary(StringComparer.Ordinal);
            }

            return _byName[name];
        }
    }
}
