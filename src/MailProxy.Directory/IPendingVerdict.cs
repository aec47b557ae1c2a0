namespace MailProxy.Directory;

/// <summary>
/// A login whose password the store has yet to judge. It counts as a running attempt until one of the methods is
/// called, or until it is disposed, which counts nothing. Only the first verdict counts. Thread-safe.
/// </summary>
public interface IPendingVerdict : IDisposable
{
    void Accepted();

    void Refused();

    /// <summary>
    /// The client has prevented the verdict. Stores delay their refusals, so a guesser needs none. This counts as a wrong
    /// password, unless the user has logged in from this address before.
    /// </summary>
    void Abandoned();
}
