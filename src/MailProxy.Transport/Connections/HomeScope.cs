namespace MailProxy.Transport.Connections;

/// <summary>
/// An async method that is called inside this scope continues on the connection's thread after each await. See <see cref="HomeThread.BeginFromHome"/>.
/// </summary>
public readonly ref struct HomeScope : IDisposable
{
    private readonly SynchronizationContext? _before;
    private readonly bool _isSet;

    /// <summary>
    /// Makes <paramref name="context"/> the current synchronization context until the scope is disposed. Does nothing if the context is null.
    /// </summary>
    internal HomeScope(SynchronizationContext? context)
    {
        if (context is not null)
        {
            _before = SynchronizationContext.Current;
            _isSet = true;
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    public void Dispose()
    {
        if (_isSet)
        {
            SynchronizationContext.SetSynchronizationContext(_before);
        }
    }
}
