namespace MailProxy.Transport.Serving;

/// <summary>
/// A listener that can call the server's code directly on the thread that handles the events of the connection's socket. This saves a queue and two changes of
/// thread.
/// </summary>
internal interface IInPlaceListener : IConnectionListener
{
    /// <summary>
    /// Calls <paramref name="serve"/> for each accepted connection, until the listener is unbound. The callback must not block. Call <c>Serve</c> only once,
    /// and do not call AcceptAsync.
    /// </summary>
    void Serve(Action<ConnectionContext> serve);
}
