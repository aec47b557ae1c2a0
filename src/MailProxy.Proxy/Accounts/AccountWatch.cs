using MailProxy.Proxy.SessionList;

namespace MailProxy.Proxy.Accounts;

/// <summary>Ends the sessions of accounts that the directory has disabled or deleted, and sessions that are too old. An outage ends nothing.</summary>
/// <param name="requests">Returns the users who have HTTP requests, such as WebSockets.</param>
/// <param name="endRequests">Ends a user's HTTP requests, and returns their number.</param>
public sealed class AccountWatch(
    ProxyNode proxy, IDirectoryProvider directory, Func<IEnumerable<string>> requests, Func<string, int> endRequests, ILogger logger, TimeProvider time)
    : IAsyncDisposable
{
    // Few questions run at once, so that logins find the directory's connections free.
    private const int AtOnce = 4;

    // With more questions a second, more run at once. This is enough for answers that take 40 ms.
    private const int PerSecondForEach = 25;

    // A changed setting takes effect within this time.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly BackgroundLoop _loop = new();

    private LimitOptions Limits => proxy.Settings.Limits;

    // A session is at most a tenth older than its limit, unless a round takes longer.
    private TimeSpan Period => new[] { Limits.AccountCheck, Limits.SessionAge / 10 }.Where(span => span > TimeSpan.Zero).DefaultIfEmpty(LongestPause).Min();

    public void Start() => _loop.Run(async () =>
    {
        for (var last = time.GetTimestamp(); ;)
        {
            var left = Period - time.GetElapsedTime(last);
            await Task.Delay(left > LongestPause ? LongestPause : left > ShortestPause ? left : ShortestPause, time, _loop.Token);
            if (time.GetElapsedTime(last) >= Period)
            {
                last = time.GetTimestamp();
                await RoundAsync(_loop.Token);
            }
        }
    });

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    internal async Task RoundAsync(CancellationToken stop)
    {
        var checksAll = Limits.AccountCheck > TimeSpan.Zero;
        var sessions = proxy.Sessions.Entries(null).Where(entry => entry.Context.User is not null && (checksAll || IsOld(entry))).ToList();
        var byMaster = sessions.Where(entry => entry.Context.Master is not null).ToLookup(entry => entry.Context.Master!);
        var users = sessions.SelectMany(entry => new[] { entry.Context.User, entry.Context.Master }).OfType<string>().Concat(checksAll ? requests() : [])
            .Distinct().ToList();
        var (began, asked) = (time.GetTimestamp(), 0);
        var perSecond = Limits.AccountChecksPerSecond ?? RateFor(users.Count, Period);
        foreach (var some in users.Chunk(Math.Min(Math.Max(AtOnce, perSecond / PerSecondForEach), perSecond)))
        {
            if (TimeSpan.FromSeconds((double)asked / perSecond) - time.GetElapsedTime(began) is var early && early > TimeSpan.Zero)
            {
                await Task.Delay(early, time, stop);
            }

            // After a slow answer, the lost time is not made up in a burst.
            (began, asked) = early < -ShortestPause ? (time.GetTimestamp(), some.Length) : (began, asked + some.Length);
            await Task.WhenAll(some.Select(user => CheckAsync(user, [.. byMaster[user]], stop)));
        }
    }

    /// <summary>The questions a second with which a round ends after four fifths of its period.</summary>
    internal static int RateFor(int users, TimeSpan period) => (int)Math.Clamp(Math.Ceiling(users / (0.8 * period.TotalSeconds)), 100, 10_000);

    private bool IsOld(SessionEntry entry) => Limits.SessionAge > TimeSpan.Zero && entry.Context.Elapsed >= Limits.SessionAge;

    /// <param name="asOthers">The sessions in which this user acts as another one.</param>
    private async Task CheckAsync(string user, List<SessionEntry> asOthers, CancellationToken stop)
    {
        // Only a name that the directory has accepted with a password shows that an account is gone.
        var entries = proxy.Sessions.Entries(user);
        var own = entries.Select(entry => entry.Context).FirstOrDefault(session => session is { HasToken: false, Master: null });
        var result = await AskAsync(own?.LoginName ?? user, ProtocolNames.Of(own?.Listener.Protocol ?? MailProtocol.Imap), stop);
        if (result is null or { Outcome: AuthenticationOutcome.TemporarilyUnavailable } || directory.Unreadiness is not null
            || (result.IsUntold && directory.Notice is not null))
        {
            return;
        }

        var isMissing = result is { Outcome: AuthenticationOutcome.NoSuchUser, IsUntold: false };
        var verdict = Limits.AccountCheck == TimeSpan.Zero || (result.User?.Name ?? user) != user ? null
            : result.Outcome == AuthenticationOutcome.Disabled ? "the account is disabled"
            : isMissing && (own is not null || asOthers.Count > 0) ? "the account is gone" : null;
        if (verdict is not null)
        {
            // Otherwise the cache would let the mail program in again.
            directory.Forget(user);
            entries.AddRange(asOthers);
            entries.ForEach(entry => entry.End(ProxyFailure.SessionExpired, DeadlineCause.Kicked, verdict));
            AccountLog.Ended(logger, entries.Count + endRequests(user), user, verdict);
        }
        else
        {
            entries.FindAll(IsOld).ForEach(entry => entry.End(ProxyFailure.SessionExpired, DeadlineCause.Kicked, "older than Limits:SessionAge"));
        }
    }

    // Returns null if the directory does not answer.
    private async Task<AuthenticationResult?> AskAsync(string name, string protocol, CancellationToken stop)
    {
        if ((directory.Takes & CredentialKinds.Passwords) == 0)
        {
            return new(AuthenticationOutcome.Authenticated) { IsUntold = true };
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Patience);
        try
        {
            return await directory.InspectAsync(name, protocol, limit.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }
}
