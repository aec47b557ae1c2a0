namespace MailProxy.Store.Engine;

/// <summary>
/// Thrown if the store could not do an operation. A failed operation changes nothing. The store continues to work unless the exception's message says
/// otherwise.
/// </summary>
public sealed class StoreFaultException : Exception
{
    // Error codes of a full disk, which are ENOSPC and EDQUOT on Linux, and ERROR_DISK_FULL as HRESULT on Windows.
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;
    private const int WindowsDiskFull = unchecked((int)0x80070070);

    public StoreFaultException()
        : this(StoreFaultKind.Failed, "The store failed.")
    {
    }

    public StoreFaultException(string message)
        : this(StoreFaultKind.Failed, message)
    {
    }

    public StoreFaultException(string message, Exception innerException)
        : this(StoreFaultKind.Failed, message, innerException)
    {
    }

    public StoreFaultException(StoreFaultKind kind, string message, Exception? innerException = null)
        : base(message, innerException) => Kind = kind;

    /// <summary>The kind of failure, which decides the reply to the client.</summary>
    public StoreFaultKind Kind { get; }

    public bool IsTemporary => Kind is StoreFaultKind.Failed or StoreFaultKind.DiskFull or StoreFaultKind.UserHeld;

    /// <summary>The user who is being moved or has moved away, if this is the reason for the failure. Otherwise, an empty string.</summary>
    public string User { get; private init; } = "";

    /// <summary>The user's new store if the user has moved away, otherwise null.</summary>
    public FenceTarget? Referral { get; private init; }

    internal static StoreFaultException Stopping() => new("The store is stopping.");

    internal static StoreFaultException Held(string user) => new(StoreFaultKind.UserHeld, $"{user} is being moved; try again in a moment.") { User = user };

    internal static StoreFaultException Moved(string user, FenceTarget to)
        => new(StoreFaultKind.UserMoved, $"{user} lives at {to.Store} now.") { User = user, Referral = to };

    /// <summary>Wraps an I/O error.</summary>
    /// <param name="doing">The action that failed, such as "writing a message".</param>
    internal static StoreFaultException From(Exception error, string doing)
    {
        if (error is StoreFaultException fault)
        {
            return fault;
        }

        var full = error is IOException { HResult: NoSpace or QuotaExceeded or WindowsDiskFull };
        return new StoreFaultException(
            full ? StoreFaultKind.DiskFull : StoreFaultKind.Failed,
            full ? $"The disk is full ({doing})." : $"The store failed while {doing}: {error.Message}",
            error);
    }
}
