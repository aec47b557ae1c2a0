namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// A login attempt whose throttling uses counters in Redis. All nodes share these counters. If <see cref="TakeTurnAsync"/> allows the attempt, the caller must
/// call one of the other methods at the end of the attempt. The methods never throw, and never wait long.
/// </summary>
internal interface ISharedAttempt
{
    /// <summary>Asks Redis whether the attempt is allowed, and how long it must wait.</summary>
    ValueTask<SharedTurn> TakeTurnAsync(bool isKnown, double chance);

    void Failed();

    void CameIn();

    /// <summary>Reports that the attempt ended without a result, so it is not known whether the password is right.</summary>
    void Ended();
}

/// <summary>Whether a login attempt may proceed, according to the shared counters in Redis.</summary>
/// <param name="IsKnown">False if Redis cannot be reached. The node then decides by its own counts.</param>
/// <param name="Refusal">The reason for a refusal, or None if the attempt is allowed after the wait.</param>
internal readonly record struct SharedTurn(bool IsKnown, ThrottleRefusal Refusal = ThrottleRefusal.None, TimeSpan Wait = default);
