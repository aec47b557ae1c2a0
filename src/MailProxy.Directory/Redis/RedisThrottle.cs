namespace MailProxy.Directory.Redis;

/// <summary>Counts wrong passwords for all nodes together, in Redis.</summary>
internal sealed class RedisThrottle
{
    private readonly RedisLink _link;
    private readonly RedisNames _names;
    private readonly RedisValue[] _limits;
    private readonly TimeProvider? _clock;

    /// <param name="options">The limits for wrong passwords, which must be the same on all nodes.</param>
    /// <param name="clock">A clock for tests. If null, the Redis server's clock is used, so that all nodes have the same time.</param>
    public RedisThrottle(RedisLink link, RedisNames names, ThrottleOptions options, TimeProvider? clock = null)
    {
        var limits = new ThrottleLimits(options);
        (_link, _names, _clock) = (link, names, clock);
        _limits =
        [
            limits.Free, limits.FreeWhereKnown, limits.AddressFree, limits.UserFree,
            limits.ForgottenByVisitor / 1000, limits.ForgottenByUser / 1000, limits.ForgottenByAddress / 1000,
            options.LongestWait.TotalMilliseconds, options.FirstDelay.TotalMilliseconds, options.LongestDelay.TotalMilliseconds, Kept(options),
            Milliseconds(options.Known),
        ];
    }

    /// <summary>Begins a login attempt, but does not ask Redis yet.</summary>
    /// <param name="guess">The password. For SCRAM, CRAM-MD5 and APOP, which do not send the password, a value that is unique to this login.</param>
    /// <param name="weight">How much a wrong password adds to the count for this user at this IP address.</param>
    public RedisAttempt Begin(VisitorKey key, bool hasAddress, ReadOnlyMemory<byte> guess, double weight)
    {
        // User names are case-insensitive, as in the node's own counts without Redis.
        var (user, address) = (key.User.ToLowerInvariant(), hasAddress ? NameOf(key.Address) : "");
        var visitor = _names.Of("visitor", user, address);
        var guessed = _names.Of("guessed", user);
        RedisKey[] keys =
        [
            visitor, _names.Of("trying", user, address), _names.Of("from", address), guessed, _names.Of("pardon", "user", user),
            _names.Of("pardon", "address", address), guessed + ":trying",
        ];
        return new RedisAttempt(_link, keys, _limits, _clock, _names.Guess(visitor, guess.Span), _names.Guess(guessed, guess.Span), hasAddress, weight);
    }

    public Task PardonAsync(string user) => PardonAsync("user", "guessed", user.ToLowerInvariant());

    public Task PardonAsync(ClientPrefix address) => PardonAsync("address", "from", NameOf(address));

    private async Task PardonAsync(string kind, string held, string name) =>
        await _link.AskAsync(RedisThrottleScripts.Pardon, [_names.Of("pardon", kind, name), _names.Of(held, name)], [_limits[10]], _ => true);

    private static string NameOf(ClientPrefix prefix) => string.Create(CultureInfo.InvariantCulture, $"{(prefix.IsV6 ? 6 : 4)}:{prefix.Prefix:x}");

    // A count's lifetime in Redis is four times ThrottleOptions.Memory. Counts decrease over time, and have reached zero by then.
    private static long Kept(ThrottleOptions options) => 4 * Milliseconds(options.Memory);

    private static long Milliseconds(TimeSpan span) => Math.Max(1, (long)span.TotalMilliseconds);
}
