namespace MailProxy.Directory.Redis;

/// <summary>
/// A login attempt that is throttled by the counters that all nodes share in Redis. Redis gets only a few bits of the password's hash, and not the password.
/// If <see cref="TakeTurnAsync"/> allows the attempt, the caller must call one of the other methods at its end. The methods never throw, and never wait long.
/// </summary>
/// <param name="keys">The keys, in the order in which <see cref="RedisThrottleScripts"/> lists them.</param>
/// <param name="limits">The limits, in the order in which <see cref="RedisThrottleScripts"/> lists them.</param>
/// <param name="clock">The clock for tests, or null for the clock of the Redis server.</param>
/// <param name="weight">How much a wrong password adds to the failure count for this user at this IP address.</param>
/// <param name="userGuess">Like <paramref name="guess"/>, but the same at all addresses of the user.</param>
internal sealed class RedisAttempt(
    RedisLink link, RedisKey[] keys, RedisValue[] limits, TimeProvider? clock, int guess, int userGuess, bool hasAddress, double weight)
{
    private bool _isKnown;
    private bool _isCounted;
    private bool _hasJoined;

    /// <summary>Asks Redis whether the attempt is allowed, and how long it must wait.</summary>
    public async ValueTask<SharedTurn> TakeTurnAsync(bool isKnown, double chance)
    {
        _isKnown = isKnown;
        if (await link.AskAsync(RedisThrottleScripts.Turn, keys, Values(chance), RedisAnswers.IsTurn) is not { } answer
            || (long[]?)answer is not [var refusal, var wait, var hasJoined, var isCounted])
        {
            return default;
        }

        _isCounted = isCounted == 1;
        _hasJoined = hasJoined == 1;
        return new SharedTurn(true, (ThrottleRefusal)refusal, TimeSpan.FromMilliseconds(wait));
    }

    public void Failed() => link.Tell(RedisThrottleScripts.Failed, keys, Values(0));

    public void CameIn() => link.Tell(RedisThrottleScripts.CameIn, keys, Values(0));

    /// <summary>Reports that the attempt ended without a result, so it is not known whether the password is right.</summary>
    public void Ended() => link.Tell(RedisThrottleScripts.Ended, keys, Values(0));

    private RedisValue[] Values(double chance) =>
    [
        guess, hasAddress, _isKnown, chance, _isCounted, .. limits, clock?.GetUtcNow().ToUnixTimeMilliseconds() ?? RedisValue.EmptyString, weight,
        userGuess, _hasJoined,
    ];
}

/// <summary>Whether a login attempt may proceed, according to the shared counters in Redis.</summary>
/// <param name="IsKnown">False if Redis cannot be reached. The node then decides by its own counts.</param>
/// <param name="Refusal">The reason for a refusal, or None if the attempt is allowed after the wait.</param>
internal readonly record struct SharedTurn(bool IsKnown, ThrottleRefusal Refusal = ThrottleRefusal.None, TimeSpan Wait = default);
