namespace MailProxy.Transport.Memory;

/// <summary>
/// Connects clients and servers within a process, without sockets, for tests. TLS and splices work as in the portable transport. Each instance has its own
/// endpoints.
/// </summary>
public sealed class MemoryTransport(TimeProvider? time = null) : IMailTransport
{
    private readonly ConcurrentDictionary<MemoryEndPoint, MemoryListener> _listeners = new();
    private readonly SpliceSweep _sweep = new(time ?? TimeProvider.System);
    private long _lastDialler;

    public string Name => "memory";

    /// <summary>Listens at a <see cref="MemoryEndPoint"/>. Throws <see cref="AddressInUseException"/> if another listener has this endpoint.</summary>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var name = NameOf(endpoint);
        var listener = new MemoryListener(name, self => _listeners.TryRemove(new(name, self)));
        return _listeners.TryAdd(name, listener)
            ? ValueTask.FromResult<IConnectionListener>(listener)
            : throw new AddressInUseException($"The endpoint {name} is already in use.");
    }

    /// <summary>
    /// Connects to a <see cref="MemoryEndPoint"/>. Throws <see cref="SocketException"/> (ConnectionRefused) if no listener has this endpoint.
    /// </summary>
    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var name = NameOf(endpoint);
        var (dialler, accepted) = MemoryChannel.CreatePair(new MemoryEndPoint($"dialler-{Interlocked.Increment(ref _lastDialler)}"), name);
        if (!_listeners.TryGetValue(name, out var listener) || !listener.TryOffer(new MailConnection(accepted, _sweep)))
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        return ValueTask.FromResult<ConnectionContext>(new MailConnection(dialler, _sweep));
    }

    private static MemoryEndPoint NameOf(EndPoint endpoint) =>
        endpoint as MemoryEndPoint ?? throw new NotSupportedException($"The memory transport supports MemoryEndPoint only, not {endpoint}.");
}

internal sealed class MemoryListener(MemoryEndPoint endPoint, Action<MemoryListener> unbind) : IConnectionListener
{
    private readonly AcceptQueue _waiting = new();

    public EndPoint EndPoint => endPoint;

    /// <summary>Offers a new connection. Returns false if the listener is unbound, or if too many connections are waiting.</summary>
    public bool TryOffer(MailConnection connection) => _waiting.TryAdd(connection);

    public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) => _waiting.TakeAsync(cancellationToken);

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        unbind(this);
        _waiting.Close();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();
}
