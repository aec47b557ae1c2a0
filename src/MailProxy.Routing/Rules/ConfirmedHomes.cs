namespace MailProxy.Routing.Rules;

/// <summary>
/// The homes that this proxy has just read for users whose pins are about to go. A login may have read the old home a moment before, and still be waiting for
/// its turn. For a short time, the confirmed home therefore replaces whatever home a caller brings. Thread-safe.
/// </summary>
internal sealed class ConfirmedHomes(TimeProvider time)
{
    // A login waits at most 30 s for the directory and 30 s for the store.
    private static readonly TimeSpan Lasts = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, (string? Home, string Store, long At)> _homes = new(StringComparer.Ordinal);
    private long _newest;

    /// <param name="store">The store of the user's pin, to which the home leads as well.</param>
    public void Add(string user, string? home, string store)
    {
        _homes[user] = (home, store, time.GetTimestamp());
        Volatile.Write(ref _newest, time.GetTimestamp());
    }

    public bool Has(string user) => _homes.TryGetValue(user, out var known) && time.GetElapsedTime(known.At) < Lasts;

    public string? Correct(string user, string? home) =>
        Volatile.Read(ref _newest) != 0 && _homes.TryGetValue(user, out var known) && time.GetElapsedTime(known.At) < Lasts ? known.Home : home;

    public void Forget(string user) => _homes.TryRemove(user, out _);

    /// <summary>Forgets the homes that are old, and those of users who have got another pin since.</summary>
    public void Sweep(IReadOnlyDictionary<string, Pin> pins)
    {
        foreach (var entry in _homes.Where(entry => time.GetElapsedTime(entry.Value.At) >= Lasts
            || (pins.TryGetValue(entry.Key, out var pin) && pin != new Pin(entry.Value.Store))))
        {
            _homes.TryRemove(entry);
        }
    }
}
