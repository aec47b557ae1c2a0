namespace MailProxy.Transport.Serving;

/// <summary>
/// A session that keeps running after its connection's handler method has returned. The session ends with <see cref="ServedConnection.End"/>.
/// </summary>
public interface IHandedOver
{
    /// <summary>Asks the session to end soon, because the server is stopping. This method may be called from any thread and more than once.</summary>
    void Stop();

    /// <summary>
    /// Ends the session immediately, because the grace period after <see cref="Stop"/> is over. This method may be called from any thread and more than once.
    /// </summary>
    void Cut();
}
