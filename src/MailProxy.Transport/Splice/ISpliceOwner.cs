namespace MailProxy.Transport.Splice;

/// <summary>
/// Gets a callback when a splice (two joined connections) has ended. Awaiting a task instead would take several times as much memory as an idle session needs,
/// and idle sessions last for days.
/// </summary>
public interface ISpliceOwner
{
    /// <summary>
    /// Called once when the splice has ended, possibly before <see cref="ISpliceFeature.Start"/> has returned. The method must not block its thread.
    /// </summary>
    void Ended(SpliceResult result);
}
