namespace MailProxy.Transport.Linux.Sockets;

/// <summary>An attempt to open a connection, on the thread that will serve the connection (a reactor).</summary>
[SuppressMessage("Design", "CA1001", Justification = "The caller owns the connection. If the attempt fails, it is aborted.")]
internal sealed unsafe class Dial(Reactor reactor, IPEndPoint endPoint, CancellationToken cancellationToken) : IReadinessWaiter
{
    private readonly Completion<ConnectionContext> _completion = new();
    private LinuxConnection? _connection;
    private CancellationTokenRegistration _registration;
    private bool _isDone;

    public ValueTask<ConnectionContext> RunAsync()
    {
        _completion.Begin();
        if (reactor.IsCurrent)
        {
            Start();
        }
        else
        {
            reactor.Post(static self => ((Dial)self!).Start(), this);
        }

        return _completion.Task;
    }

    public void OnReady()
    {
        if (_isDone)
        {
            return;
        }

        var socket = _connection!.Socket;
        if (socket.IsClosed || socket.SawBreak)
        {
            Fail(Errno.ToException(socket.IsClosed ? Errno.ConnectionAborted : socket.TakeError()));
            return;
        }

        _isDone = true;
        _registration.Unregister();
        _completion.Succeed(_connection);
    }

    private void Start()
    {
        if (cancellationToken.IsCancellationRequested)
        {
            Fail(new OperationCanceledException(cancellationToken));
            return;
        }

        var family = SocketAddressCodec.FamilyOf(endPoint);
        var descriptor = Libc.Socket(family, Libc.Stream | Libc.NonBlocking | Libc.CloseOnExec, 0);
        if (descriptor < 0)
        {
            Fail(Errno.ToException(Marshal.GetLastPInvokeError()));
            return;
        }

        if (descriptor >= DescriptorCeiling.Outgoing)
        {
            _ = Libc.Close(descriptor);
            Fail(Errno.ToException(Errno.TooManyInProcess));
            return;
        }

        var address = stackalloc byte[SocketAddressCodec.MaxLength];
        if (endPoint is SourcedEndPoint sourced && (!Libc.TrySetOption(descriptor, SourcedEndPoint.IpLevel, SourcedEndPoint.BindWithoutPort, 1)
            || Libc.Bind(descriptor, address, SocketAddressCodec.Write(new(sourced.Source, 0), new Span<byte>(address, SocketAddressCodec.MaxLength))) != 0))
        {
            var problem = Errno.ToException(Marshal.GetLastPInvokeError());
            _ = Libc.Close(descriptor);
            Fail(problem);
            return;
        }

        var length = SocketAddressCodec.Write(endPoint, new Span<byte>(address, SocketAddressCodec.MaxLength));
        if (reactor.Ring is null && Libc.Connect(descriptor, address, length) != 0 && Marshal.GetLastPInvokeError() is var errno && errno != Errno.InProgress)
        {
            _ = Libc.Close(descriptor);
            Fail(Errno.ToException(errno));
            return;
        }

        // The socket must begin to connect before it is watched, because epoll reports an unconnected socket as hung up.
        try
        {
            _connection = new LinuxConnection(reactor, descriptor, endPoint, null, isAccepted: false);
        }
        catch (Exception exception)
        {
            _ = Libc.Close(descriptor);
            Fail(exception);
            return;
        }

        if (_connection.Socket is RingSocket socket)
        {
            socket.Connect(this, new ReadOnlySpan<byte>(address, length));
        }
        else
        {
            _connection.Socket.WaitToWrite(this);
        }

        if (cancellationToken.CanBeCanceled)
        {
            _registration = cancellationToken.UnsafeRegister(static self => ((Dial)self!).PostCancelled(), this);
        }
    }

    private void PostCancelled() => reactor.Post(static self => ((Dial)self!).FailCancelled(), this);

    private void FailCancelled() => Fail(new OperationCanceledException(cancellationToken));

    private void Fail(Exception exception)
    {
        if (_isDone)
        {
            return;
        }

        _isDone = true;
        _registration.Unregister();
        _connection?.Abort();
        _completion.Fail(exception);
    }
}
