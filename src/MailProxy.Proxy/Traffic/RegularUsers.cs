namespace MailProxy.Proxy.Traffic;

/// <summary>
/// Notices when users are refused, in numbers, at addresses from which they have logged in before: then passwords or
/// accounts have changed behind their backs. Guessers come from other addresses. Thread-safe.
/// </summary>
public sealed class RegularUsers(LastLogins logins, TimeProvider time)
{
    private const int Most = 5_000;

    // Mail programs that are refused try again after some minutes, or ask their user.
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Refusal> _refused = [];
    private readonly Queue<(DateTimeOffset At, long Served)> _served = [];

    /// <summary>Returns null unless too many of the latest such users were refused. Call this every 10 s or more often.</summary>
    /// <param name="served">The number of successful logins since the start.</param>
    public FailedShare? Look(DateTimeOffset now, long served, WatchOptions options)
    {
        lock (_gate)
        {
            Forget(now, served);
            var refused = _refused.Where(one => !HasLoggedInAgain(one.Key, one.Value)).Select(one => one.Value).ToList();
            var recent = refused.FindAll(one => now - one.At <= Recent);
            return ShareOf(recent, served - ServedAt(now - Recent), options)
                ?? ShareOf(refused, served - ServedAt(now - Window), options);
        }
    }

    internal void Refused(string name, IPAddress? client, string reason)
    {
        var (user, address) = (name.ToLowerInvariant(), client?.ToString());
        if (!logins.Has(user, client))
        {
            return;
        }

        lock (_gate)
        {
            if (_refused.Count < Most || _refused.ContainsKey(user))
            {
                _refused[user] = new(time.GetUtcNow(), address, reason);
            }
        }
    }

    private static FailedShare? ShareOf(List<Refusal> refused, long served, WatchOptions options)
    {
        var attempts = refused.Count + served;
        if (refused.Count < options.LeastFaults || 100 * refused.Count < options.RefusedUsersPercent * attempts)
        {
            return null;
        }

        return new(refused.Count, attempts, refused.Min(one => one.At), refused.MaxBy(one => one.At)!.Reason);
    }

    private bool HasLoggedInAgain(string user, Refusal refusal) =>
        logins.Of(user).Any(login => login.Client == refusal.Client && login.Time >= refusal.At);

    private long ServedAt(DateTimeOffset then) => _served.LastOrDefault(mark => mark.At <= then, _served.Peek()).Served;

    private void Forget(DateTimeOffset now, long served)
    {
        if (_served.Count == 0 || now - _served.Last().At >= TimeSpan.FromSeconds(2))
        {
            _served.Enqueue((now, served));
        }

        while (now - _served.Peek().At > Window + Recent)
        {
            _served.Dequeue();
        }

        foreach (var (user, refusal) in _refused)
        {
            if (now - refusal.At > Window)
            {
                _refused.Remove(user);
            }
        }
    }

    private sealed record Refusal(DateTimeOffset At, string? Client, string Reason);
}
