namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Counts wrong passwords for all nodes together, in Redis.</summary>
internal interface ISharedThrottle
{
    /// <summary>Begins a login attempt, but does not ask Redis yet.</summary>
    /// <param name="guess">The password. For SCRAM, CRAM-MD5 and APOP, which do not send the password, a value that is unique to this login.</param>
    /// <param name="weight">The amount to add to the count for this user and address if the password is wrong.</param>
    ISharedAttempt Begin(VisitorKey key, bool hasAddress, ReadOnlyMemory<byte> guess, double weight);

    Task PardonAsync(string user);

    Task PardonAsync(ClientPrefix address);
}
