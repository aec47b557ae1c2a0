namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Counts wrong passwords for all nodes together, in Redis.</summary>
internal interface ISharedThrottle
{
    /// <summary>Begins a login attempt, but does not ask Redis yet.</summary>
    /// <param name="guess">The password. For SCRAM, CRAM-MD5 and APOP, which do not send the password, a value that is unique to this login.</param>
    /// <param name="weight">How much a wrong password adds to the count for this user at this IP address.</param>
    ISharedAttempt Begin(VisitorKey key, bool hasAddress, ReadOnlyMemory<byte> guess, double weight);

    Task PardonAsync(string user);

    Task PardonAsync(ClientPrefix address);
}
