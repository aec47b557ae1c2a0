using MailProxy.Proxy.SessionList;

namespace MailProxy.Proxy.Accounts;

/// <summary>Ends the sessions of a user whom an operator has just locked.</summary>
public sealed class LockWatch : IAsyncDisposable
{
    // After this time, sessions that are in the middle of a command are cut, and logins that were under way are ended too.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private readonly BackgroundLoop _loop = new();
    private readonly IRouter _router;
    private readonly LiveSessions _sessions;
    private readonly Func<Func<string, bool>, int> _endRequests;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private IReadOnlyDictionary<string, string> _known;

    /// <param name="endRequests">Ends the HTTP requests of the users who match, and returns their number.</param>
    public LockWatch(IRouter router, LiveSessions sessions, Func<Func<string, bool>, int> endRequests, ILogger logger, TimeProvider time)
    {
        (_router, _sessions, _endRequests, _logger, _time, _known) = (router, sessions, endRequests, logger, time, router.Locks);
        _router.Changed += Look;
    }

    public ValueTask DisposeAsync()
    {
        _router.Changed -= Look;
        return _loop.DisposeAsync();
    }

    private void Look(RouteChange change)
    {
        var locks = _router.Locks;
        if (Interlocked.Exchange(ref _known, locks) is var before && before != locks && locks.Keys.Except(before.Keys).ToHashSet() is { Count: > 0 } users)
        {
            _loop.Run(() => EndAsync(users));
        }
    }

    private async Task EndAsync(HashSet<string> users)
    {
        var count = End(users, isCut: false);
        await Task.Delay(Grace, _time, _loop.Token);
        End(users, isCut: true);
        if (count > 0)
        {
            AccountLog.Ended(_logger, count, string.Join(", ", users.Take(10)), "locked by an operator");
        }
    }

    private int End(HashSet<string> users, bool isCut)
    {
        var locks = _router.Locks.Where(one => users.Contains(one.Key)).ToDictionary();
        var entries = _sessions.Entries(null).FindAll(entry => IsLocked(entry.Context.User) || IsLocked(entry.Context.Master));
        foreach (var entry in entries)
        {
            entry.Context.IsLockedOut = true;
            entry.End(ProxyFailure.EndedByOperator, DeadlineCause.Kicked, "locked by an operator");
            (isCut ? entry.Live : null)?.Cut();
        }

        return entries.Count + _endRequests(IsLocked);

        bool IsLocked(string? user) => LockNames.Find(locks, user) is not null;
    }
}
