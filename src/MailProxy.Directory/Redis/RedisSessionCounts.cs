namespace MailProxy.Directory.Redis;

/// <summary>
/// Counts the sessions of all nodes in Redis. Each node renews its sessions in Redis every 20 seconds, so that the sessions of a crashed node expire.
/// If Redis has lost its data, the renewals restore all sessions.
/// </summary>
public sealed class RedisSessionCounts : IAsyncDisposable
{
    /// <summary>The time after which a session expires if it is not renewed.</summary>
    internal static readonly TimeSpan Lease = TimeSpan.FromSeconds(60);

    // The time between two renewals. A session expires only if three renewals in a row fail.
    private static readonly TimeSpan SweepPeriod = Lease / 3;

    // One script renews at most this many sessions, so that a login's request to Redis does not wait behind all the renewals.
    private const int Batch = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, (RedisKey User, RedisKey? From)> _live = [];
    private readonly SemaphoreSlim _sweepNow = new(0, 1);
    private readonly BackgroundLoop _loop = new();
    private readonly RedisLink _link;
    private readonly RedisNames _names;
    private readonly ILogger _logger;

    internal RedisSessionCounts(RedisLink link, RedisNames names, ILogger logger)
    {
        (_link, _names, _logger) = (link, names, logger);
        _link.CameUp += SweepSoon;
    }

    /// <summary>Adds a session. If Redis cannot be reached, the method returns null, and the next renewal adds the session.</summary>
    /// <param name="address">The client's IP address, as text in any format. Null if sessions are not counted by IP address.</param>
    /// <param name="perUser">The maximum number of sessions of the user, or 0 for no limit.</param>
    /// <param name="perUserAndAddress">The maximum number of sessions of the user from one address, or 0 for no limit.</param>
    public async ValueTask<RedisCap?> EnterAsync(ulong session, string user, string? address, int perUser, int perUserAndAddress)
    {
        (RedisKey User, RedisKey? From) keys = (_names.Of("sessions", user), address is null ? null : (RedisKey?)_names.Of("sessions-from", user, address));
        Task<RedisResult?> asking;

        // The command is sent under the lock, so that Redis sees changes in the same order as this node's list of sessions. Otherwise a renewal could restore a
        // session that has ended.
        lock (_gate)
        {
            _live[session] = keys;
            asking = SendAsync(session, keys, perUser, perUserAndAddress);
        }

        if (await asking is not { } answer)
        {
            return null;
        }

        var cap = (RedisCap)(int)answer;
        if (cap != RedisCap.None)
        {
            // The session was refused, but a concurrent renewal may have added it to Redis. Leave removes it both here and in Redis.
            Leave(session);
        }

        return cap;
    }

    public void Leave(ulong session)
    {
        lock (_gate)
        {
            if (_live.Remove(session, out var keys))
            {
                _link.Tell(RedisScripts.Leave, [keys.User, keys.From ?? keys.User], [TextOf(session)]);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _link.CameUp -= SweepSoon;
        await _loop.DisposeAsync();
        _sweepNow.Dispose();
    }

    internal void Start() => _loop.Run(KeepSweepingAsync);

    private static string TextOf(ulong session) => session.ToString("x16", CultureInfo.InvariantCulture);

    private Task<RedisResult?> SendAsync(ulong session, (RedisKey User, RedisKey? From) keys, int perUser, int perUserAndAddress)
    {
        var hasAddress = keys.From is not null;
        return _link.AskAsync(
            RedisScripts.Enter, [keys.User, keys.From ?? keys.User], [TextOf(session), (long)Lease.TotalMilliseconds, perUser, perUserAndAddress, hasAddress],
            RedisAnswers.IsCap).AsTask();
    }

    private Task<RedisResult?> RenewAsync(ulong[] sessions)
    {
        lock (_gate)
        {
            var members = (
                from session in sessions
                where _live.ContainsKey(session)
                from key in new RedisKey?[] { _live[session].User, _live[session].From }
                where key is not null
                select (Key: key.Value, Session: (RedisValue)TextOf(session))).ToList();
            return _link.AskAsync(
                RedisScripts.Renew, [.. members.Select(member => member.Key)], [(long)Lease.TotalMilliseconds, .. members.Select(member => member.Session)],
                RedisAnswers.IsNumber).AsTask();
        }
    }

    private void SweepSoon()
    {
        try
        {
            _sweepNow.Release();
        }
        catch (SemaphoreFullException)
        {
            // A renewal has already been requested.
        }
    }

    private async Task KeepSweepingAsync()
    {
        try
        {
            while (true)
            {
                await _sweepNow.WaitAsync(SweepPeriod, _loop.Token);
                await SweepAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The node is shutting down.
        }
        catch (Exception exception)
        {
            RedisLog.Broke(_logger, exception, "sessions");
        }
    }

    private async Task SweepAsync()
    {
        ulong[] sessions;
        lock (_gate)
        {
            sessions = [.. _live.Keys];
        }

        foreach (var batch in sessions.Chunk(Batch))
        {
            if (await RenewAsync(batch) is null || _loop.IsStopping)
            {
                return;
            }
        }
    }
}

/// <summary>The limit that a new session would exceed. The script in Redis uses the same numbers as this enum.</summary>
public enum RedisCap
{
    /// <summary>No limit is exceeded, and the session was added.</summary>
    None = 0,

    /// <summary>The user has too many sessions.</summary>
    User = 1,

    /// <summary>The user has too many sessions from one address.</summary>
    UserAndAddress = 2,
}
