namespace MailProxy.Directory.Redis;

/// <summary>All counts that the nodes share in Redis: wrong passwords, sessions, and sent messages.</summary>
public sealed class RedisCounts : IAsyncDisposable
{
    private readonly RedisLink _link;
    private readonly RedisNames _names;

    private RedisCounts(RedisOptions options, byte[] key, ILoggerFactory loggers, TimeProvider time)
    {
        var logger = loggers.CreateLogger<RedisCounts>();
        (_link, _names) = (new RedisLink(options, logger, time), new RedisNames(key));
        Sessions = new RedisSessionCounts(_link, _names, logger);
        Rates = new RedisRates(_link, _names);
        SignOuts = new RedisSignOuts(_link, _names);
    }

    public RedisSessionCounts Sessions { get; }

    public RedisRates Rates { get; }

    public RedisSignOuts SignOuts { get; }

    /// <summary>The reason why Redis cannot be used, or null if it is used. Without Redis, each node uses its own counts, and stays ready.</summary>
    public string? Notice => _link.Problem;

    /// <summary>Creates the object. Returns null if the settings name no Redis server. <see cref="StartAsync"/> opens the connection.</summary>
    /// <exception cref="IOException">The file with the secret key cannot be read.</exception>
    public static RedisCounts? Create(RedisOptions options, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (!options.IsOn)
        {
            return null;
        }

        return RedisOptions.FirstLine(options.KeyFile, out var key) is { } problem
            ? throw new IOException($"{nameof(options.KeyFile)}: {problem}")
            : new RedisCounts(options, Encoding.UTF8.GetBytes(key), loggers, time);
    }

    /// <summary>Tries to connect to Redis. If Redis cannot be reached, the node starts anyway.</summary>
    public async Task StartAsync()
    {
        await _link.StartAsync();
        Sessions.Start();
    }

    public async ValueTask DisposeAsync()
    {
        await Sessions.DisposeAsync();
        await _link.DisposeAsync();
    }

    internal RedisThrottle GuardFor(ThrottleOptions options, TimeProvider? clock = null) => new RedisThrottle(_link, _names, options, clock);
}
