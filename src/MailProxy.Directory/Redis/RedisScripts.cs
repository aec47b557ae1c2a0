namespace MailProxy.Directory.Redis;

// mailproxy:rate:H            a hash with the events of a user: hour = the current hour, n = events in this hour, b = events in the hour before
// mailproxy:sessions:H        a sorted set with the sessions of a user; the score is the time when a session expires
// mailproxy:sessions-from:H   a sorted set with the sessions of a user from one address
// mailproxy:signed-out:H      exists if a user has signed out
// H                           a hash from RedisNames: of the user, of the user and the address, or of the sign-in
// other keys                  see RedisThrottleScripts

/// <summary>
/// Lua scripts for Redis 5 and later. Redis runs each script atomically. All times are those of the Redis server's clock, so the nodes' clocks do not matter.
/// Each key expires some time after it was last written.
/// </summary>
internal static class RedisScripts
{
    /// <summary>
    /// Adds a session. Returns 0 on success, 1 if the user has too many sessions, and 2 if the user has too many from the client's IP address.
    /// </summary>
    /// <remarks>
    /// KEYS: (1) all sessions of the user, (2) the user's sessions from the client's IP address. ARGV: (1) the session, (2) its lifetime if it is not renewed,
    /// (3) the limit for the first key, (4) the limit for the second key, (5) 1 if the second key is used. A limit of 0 means "no limit".
    /// </remarks>
    public const string Enter = """
        local time = redis.call('TIME')
        local now = time[1] * 1000 + math.floor(time[2] / 1000)
        local keys = ARGV[5] == '1' and 2 or 1
        for i = 1, keys do
          local cap = tonumber(ARGV[2 + i])
          if cap > 0 then
            redis.call('ZREMRANGEBYSCORE', KEYS[i], '-inf', now)
            if not redis.call('ZSCORE', KEYS[i], ARGV[1]) and redis.call('ZCARD', KEYS[i]) >= cap then return i end
          end
        end
        for i = 1, keys do
          redis.call('ZADD', KEYS[i], now + ARGV[2], ARGV[1])
          redis.call('PEXPIRE', KEYS[i], ARGV[2])
        end
        return 0
        """;

    /// <summary>Renews sessions, or adds them without a limit.</summary>
    /// <remarks>KEYS: lists of sessions. ARGV: the lifetime, and then one session for each key.</remarks>
    public const string Renew = """
        local time = redis.call('TIME')
        local ends = time[1] * 1000 + math.floor(time[2] / 1000) + ARGV[1]
        for i = 1, #KEYS do
          redis.call('ZADD', KEYS[i], ends, ARGV[i + 1])
          redis.call('PEXPIRE', KEYS[i], ARGV[1])
        end
        return 0
        """;

    /// <remarks>KEYS: the user's sessions, and the user's sessions from one address. ARGV: the session.</remarks>
    public const string Leave = """
        redis.call('ZREM', KEYS[1], ARGV[1])
        redis.call('ZREM', KEYS[2], ARGV[1])
        return 0
        """;

    /// <summary>
    /// Counts an event. Returns the hour in which it counts, or 0 if the limit for an hour is reached. The hour is a sliding window: at 10:15, three quarters
    /// of the events from 9:00 to 10:00 still count.
    /// </summary>
    /// <remarks>KEYS: the count. ARGV: the limit, and the number of seconds in an hour.</remarks>
    public const string Rate = """
        local now = tonumber(redis.call('TIME')[1])
        local limit, span = tonumber(ARGV[1]), tonumber(ARGV[2])
        local hour = math.floor(now / span)
        local f = redis.call('HMGET', KEYS[1], 'hour', 'n', 'b')
        local last, n, b = tonumber(f[1] or '0'), tonumber(f[2] or '0'), tonumber(f[3] or '0')
        if last == hour - 1 then b = n n = 0 elseif last ~= hour then b = 0 n = 0 end
        if n + b * (1 - (now % span) / span) + 1 > limit then return 0 end
        redis.call('HSET', KEYS[1], 'hour', hour, 'n', n + 1, 'b', b)
        redis.call('EXPIRE', KEYS[1], 2 * span)
        return hour
        """;

    /// <summary>Undoes <see cref="Rate"/>, unless the event is too old to count.</summary>
    /// <remarks>KEYS: the count. ARGV: the hour that <see cref="Rate"/> has returned.</remarks>
    public const string RateBack = """
        local f = redis.call('HMGET', KEYS[1], 'hour', 'n', 'b')
        local age = tonumber(f[1] or '0') - tonumber(ARGV[1])
        if age == 0 and tonumber(f[2]) > 0 then redis.call('HINCRBY', KEYS[1], 'n', -1) end
        if age == 1 and tonumber(f[3]) > 0 then redis.call('HINCRBY', KEYS[1], 'b', -1) end
        return 0
        """;

    /// <summary>Records that a user has signed out.</summary>
    /// <remarks>KEYS: the sign-in. ARGV: the time until the sign-in would have expired, in milliseconds.</remarks>
    public const string SignOut = """
        redis.call('SET', KEYS[1], '1', 'PX', ARGV[1])
        return 1
        """;

    /// <summary>Returns 1 if the user has signed out, otherwise 0.</summary>
    /// <remarks>KEYS: the sign-in.</remarks>
    public const string HasSignedOut = "return redis.call('EXISTS', KEYS[1])";

    /// <summary>Tests whether the Redis server allows the TIME command and writes, because the other scripts need both.</summary>
    public const string Probe = """
        redis.call('TIME')
        redis.call('SET', KEYS[1], '1', 'PX', 10000)
        return 0
        """;
}
