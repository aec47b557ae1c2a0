namespace MailProxy.Transport.Linux.Sockets;

/// <summary>Listens on an endpoint, with one socket for each reactor (a thread that serves connections).</summary>
internal sealed class LinuxListener : IInPlaceListener
{
    private readonly AcceptQueue _waiting = new();
    private readonly List<(Reactor Reactor, Acceptor Acceptor)> _acceptors;
    private volatile Action<ConnectionContext>? _serve;
    private bool _isUnbound;

    public LinuxListener(IPEndPoint bound, Func<Action<LinuxConnection>, IEnumerable<(Reactor Reactor, Acceptor Acceptor)>> create)
    {
        EndPoint = bound;
        _acceptors = [.. create(Offer)];
        foreach (var (reactor, acceptor) in _acceptors)
        {
            reactor.Post(static self => ((Acceptor)self!).Start(), acceptor);
        }
    }

    public EndPoint EndPoint { get; }

    public void Serve(Action<ConnectionContext> serve)
    {
        _serve = serve;
        // Connections that arrived before this call are also served on their reactors.
        while (_waiting.TryTake(out var early))
        {
            ServeOnReactor((LinuxConnection)early);
        }
    }

    public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) => _waiting.TakeAsync(cancellationToken);

    /// <summary>Stops accepting connections. No connection is accepted after the returned task has completed.</summary>
    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _isUnbound, true))
        {
            return;
        }

        foreach (var (reactor, acceptor) in _acceptors)
        {
            await reactor.RunAsync(acceptor.Dispose);
        }

        _waiting.Close();
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    // Runs on the thread of the connection's reactor.
    private void Offer(LinuxConnection connection)
    {
        if (_serve is { } serve)
        {
            serve(connection);
        }
        else if (!_waiting.TryAdd(connection))
        {
            connection.Abort();
        }
        else if (_serve is not null && _waiting.TryTake(out var early))
        {
            // Another thread called Serve while this connection was being added to the queue. That call may have missed the connection.
            ServeOnReactor((LinuxConnection)early);
        }
    }

    private void ServeOnReactor(LinuxConnection connection) => connection.Run(self => _serve!((LinuxConnection)self!), connection);
}
