namespace MailProxy.Transport.Linux.Reactors;

/// <summary>Work that waits in a <see cref="RoundQueue"/>.</summary>
internal interface IRoundWork
{
    /// <summary>Does the work. Returns false if it has become needless, so that the turn goes to the next.</summary>
    bool TakeTurn();
}
