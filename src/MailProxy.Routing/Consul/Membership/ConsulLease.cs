namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Keeps a Consul session alive. The session can lock keys, and these locks end when the session ends. The session is renewed three times per TTL. If no
/// renewal succeeds, the session is treated as lost shortly before Consul would end it.
/// </summary>
internal sealed class ConsulLease : IAsyncDisposable
{
    /// <summary>
    /// How long to wait for a lock that a crashed command still holds. Consul releases the lock when that command's session expires, which takes at most twice
    /// the session's TTL.
    /// </summary>
    public static readonly TimeSpan TakeOverPatience = TimeSpan.FromSeconds(35);

    /// <summary>The pause between two attempts to take the lock of a crashed command.</summary>
    public static readonly TimeSpan TakeOverPause = TimeSpan.FromMilliseconds(500);

    // The TTL of a command's session. If the command crashes, its locks end within twice this time.
    private static readonly TimeSpan CommandTtl = TimeSpan.FromSeconds(15);

    // Consul ends a session after twice its TTL (SessionTTLMultiplier), and a new leader begins that time again. An election may take longer than one TTL.
    private static readonly TimeSpan Lifetime = (2 * CommandTtl) - TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RenewEvery = CommandTtl / 3;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly BackgroundLoop _loop = new();
    private readonly CancellationTokenSource _lost;
    private readonly IConsulClient _consul;
    private readonly TimeProvider _time;
    private int _disposed;

    private ConsulLease(IConsulClient consul, string id, long created, TimeProvider time)
    {
        (_consul, Id, _time, _lost) = (consul, id, time, new(Timeout.InfiniteTimeSpan, time));
        Extend(created);
        _loop.Run(RenewAsync);
    }

    public string Id { get; }

    /// <summary>Cancelled when the session is lost. Other sessions can then lock its keys.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// Creates the session of an operator's command. When this session ends, Consul keeps its keys, so that another command can continue the work.
    /// </summary>
    /// <exception cref="ConsulException">Consul did not create a session.</exception>
    public static Task<ConsulLease> OfCommandAsync(IConsulClient consul, string name, TimeProvider time, CancellationToken cancellationToken) =>
        CreateAsync(consul, Definition(name, "release", CommandTtl), time, cancellationToken);

    /// <summary>The same for keys that are only locks. Consul deletes them when the session ends.</summary>
    public static Task<ConsulLease> OfLockAsync(IConsulClient consul, string name, TimeProvider time, CancellationToken cancellationToken) =>
        CreateAsync(consul, Definition(name, "delete", CommandTtl), time, cancellationToken);

    /// <summary>
    /// Describes a new session for Consul. The session has no lock delay (a pause before a lost lock can be taken again). None is needed, because each
    /// transaction that writes also checks that the session still holds its lock.
    /// </summary>
    public static SessionDefinition Definition(string name, string behavior, TimeSpan ttl) =>
        new() { Name = name, Behavior = behavior, Ttl = GoDuration.Format(ttl), LockDelay = "0s" };

    /// <summary>Ends the session within 3 s, so that others can lock its keys.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _loop.DisposeAsync();
        _lost.CancelAfter(Timeout.InfiniteTimeSpan);
        using var limit = new CancellationTokenSource(StopLimit, _time);
        try
        {
            await _consul.Session.DestroyAsync(Id, limit.Token);
        }
        catch (Exception e) when (e is ConsulException or OperationCanceledException)
        {
            // Consul did not answer, but will end the session after the TTL.
            await _lost.CancelAsync();
        }
    }

    private static async Task<ConsulLease> CreateAsync(IConsulClient consul, SessionDefinition session, TimeProvider time, CancellationToken stop)
    {
        var created = time.GetTimestamp();

        // Only the TTL ends a command's session. While a link between two sites is cut, gossip keeps calling nodes failed that still reach the leader.
        var id = await consul.Session.CreateAsync(session with { Checks = [] }, stop);
        return new ConsulLease(consul, id, created, time);
    }

    private void Extend(long sent) => _lost.CancelAfter(TimeSpan.FromTicks(Math.Max(0, (Lifetime - _time.GetElapsedTime(sent)).Ticks)));

    private async Task RenewAsync()
    {
        try
        {
            for (var pause = RenewEvery; !_lost.IsCancellationRequested; pause = await TryRenewAsync() ? RenewEvery : RetryPause)
            {
                await Task.Delay(pause, _time, _loop.Token);
            }
        }
        catch (OperationCanceledException) when (_loop.IsStopping)
        {
            // The lease was disposed, so the session need not be renewed.
            return;
        }
    }

    private async Task<bool> TryRenewAsync()
    {
        var sent = _time.GetTimestamp();
        using var limit = new CancellationTokenSource(RenewEvery, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _loop.Token, _lost.Token);
        try
        {
            if (!await _consul.Session.RenewAsync(Id, either.Token))
            {
                await _lost.CancelAsync();
                return false;
            }

            Extend(sent);
            return true;
        }
        catch (Exception e) when (e is ConsulException || (e is OperationCanceledException && !_loop.IsStopping))
        {
            // The session may still be alive.
            return false;
        }
    }
}
