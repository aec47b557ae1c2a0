namespace MailProxy.Transport.Splice;

/// <summary>
/// Gets a callback when a splice (two joined connections) has ended. A callback saves memory: awaiting a task would need several times as much memory as the
/// idle session itself. This matters, because idle sessions last for days.
/// </summary>
public interface ISpliceOwner
{
    /// <summary>
    /// Called once when the splice has ended, possibly before <see cref="ISpliceFeature.Start"/> has returned. The method must not block its thread.
    /// </summary>
    void Ended(SpliceResult result);
}
