namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The throttle's decision about a login attempt. A running attempt is counted in up to three records: Visitor (this user at this IP address), Address (the IP
/// address) and User. A record is null if the attempt is not counted in it.
/// </summary>
/// <param name="Refusal">The reason for a refusal, or None if the attempt may be made.</param>
/// <param name="IsQueued">True if the attempt had to wait because of earlier wrong passwords.</param>
internal readonly record struct ThrottleEntry(
    ThrottleRefusal Refusal, Visitor? Visitor = null, AddressRecord? Address = null, UserRecord? User = null, bool IsQueued = false);

/// <summary>The reasons why a login attempt is refused. The script in Redis uses the same numbers as this enum.</summary>
internal enum ThrottleRefusal
{
    None = 0,

    Visitor = 1,

    /// <summary>Too many wrong passwords came from this IP address, counted for all users together.</summary>
    Address = 2,

    /// <summary>Too many wrong passwords for this user came from many addresses.</summary>
    User = 3,

    Crowded = 4,

    /// <summary>The attempt depends on the results of running ones. They may all be right, so this is no sign of guessing.</summary>
    Busy = 5,
}
