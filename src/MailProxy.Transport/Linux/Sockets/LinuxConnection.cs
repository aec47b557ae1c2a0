using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// A connection that a reactor (a thread) serves. <see cref="DialogueParts"/> holds the data that is needed only while the proxy itself reads and writes.
/// </summary>
internal sealed class LinuxConnection : ConnectionContext, IHomeThreadFeature, IHalfCloseFeature, IPrefaceFeature, IReceiveFeature, IOrderlyCloseFeature
{
    private static long _lastId;

    private DialogueParts? _parts;
    private LinuxTls? _tls;
    private CancellationTokenSource? _closed;
    private bool _isAborted;
    private bool _isDisposed;
    private bool _wasSendEnded;

    /// <summary>Takes ownership of a non-blocking descriptor. Must be called on the reactor's thread.</summary>
    /// <param name="local">The local address. Null means that the address is read from the system when it is needed.</param>
    /// <param name="isAccepted">True for an accepted socket, which already has the options of its listener.</param>
    public LinuxConnection(Reactor reactor, int descriptor, EndPoint? remote, EndPoint? local, bool isAccepted)
    {
        RemoteEndPoint = remote;
        base.LocalEndPoint = local;
        Socket = reactor.Ring is null ? new LinuxSocket(reactor, descriptor, this, isAccepted) : new RingSocket(reactor, descriptor, this, isAccepted);
    }

    public override string ConnectionId
    {
        get => Parts.Id ??= "c" + Interlocked.Increment(ref _lastId).ToString("x", CultureInfo.InvariantCulture);
        set => Parts.Id = value;
    }

    public override IFeatureCollection Features => Parts.Features ??= new ConnectionFeatures(this);

    public override IDictionary<object, object?> Items { get => Parts.Items ??= []; set => Parts.Items = new ConnectionItems(value); }

    public override IDuplexPipe Transport { get => _parts is { } parts ? parts.Wrapped ?? parts.Pipes ?? Pipes : Pipes; set => Parts.Wrapped = value; }

    public override CancellationToken ConnectionClosed
    {
        get
        {
            if (base.ConnectionClosed is { CanBeCanceled: true } replaced)
            {
                return replaced;
            }

            return (_closed ?? WatchPeer()).Token;
        }

        set => base.ConnectionClosed = value;
    }

    public override EndPoint? LocalEndPoint
    {
        get => base.LocalEndPoint ??= SocketOptions.LocalEndPoint(Socket.Descriptor);
        set => base.LocalEndPoint = value;
    }

    public LinuxSocket Socket { get; }

    public Reactor Reactor => Socket.Reactor;

    public LinuxTls Tls => _tls ??= new LinuxTls(this, Reactor.Time);

    /// <summary>True if the connection was aborted or disposed on this side.</summary>
    public bool IsAborted => Volatile.Read(ref _isAborted);

    /// <summary>The pipes over the socket. This property returns the same pipes even if <see cref="Transport"/> is replaced by a wrapper.</summary>
    public LinuxPipes Pipes => Parts.Pipes ??= new LinuxPipes(this);

    public PreLoginCharge? Charge { get => _parts?.Charge; set => Parts.Charge = value; }

    private DialogueParts Parts => _parts ??= new DialogueParts();

    /// <summary>Tells the budget what the buffers hold. One small buffer is part of each connection's price, so ordinary commands change nothing.</summary>
    public void ChargeBuffers()
    {
        if (_parts is { Charge: { IsCounted: true } charge, Pipes: { } pipes })
        {
            var held = pipes.Reader.Capacity + pipes.Writer.Capacity + Socket.KeptCapacity;
            charge.Set(MemoryUse.Buffers, Math.Max(0, held - BufferPool.BufferSize));
        }
    }

    /// <summary>Drops the parts that are needed only while the proxy itself reads and writes. A dropped part is created again if it is used.</summary>
    public void EndDialogue()
    {
        _parts = null;
        if (_tls is { IsEncrypted: false })
        {
            _tls = null;
        }

        if (!_isAborted)
        {
            // A splice notices when a peer goes away, so it does not need this token.
            _closed = null;
        }
    }

    /// <summary>Ends the sending direction with close_notify (if there is TLS) and FIN. The peer can go on sending.</summary>
    public Task ShutdownSendAsync()
    {
        if (_wasSendEnded)
        {
            return Task.CompletedTask;
        }

        var parts = Parts;
        if (parts.Shutdown is { } known)
        {
            return known;
        }

        lock (parts)
        {
            if (parts.Shutdown is { } first)
            {
                return first;
            }

            var ending = new SendEnding(this);
            parts.Shutdown = ending.Ended;
            Run(static self => ((SendEnding)self!).OnReady(), ending);
            return ending.Ended;
        }
    }

    /// <summary>Starts <see cref="ShutdownSendAsync"/> for callers that cannot wait. <see cref="DisposeAsync"/> waits until the shutdown has ended.</summary>
    public void StartShutdownSend() => _ = Pipes.Writer.CompleteAsync().AsTask();

    /// <summary>The splice calls this when it has ended the sending direction.</summary>
    public void OnSendEnded() => Volatile.Write(ref _wasSendEnded, true);

    public override void Abort(ConnectionAbortedException abortReason)
    {
        if (Interlocked.Exchange(ref _isAborted, true))
        {
            return;
        }

        Run(static self => ((LinuxConnection)self!).CloseSocket(isReset: true), this);
        CancelClosed();
    }

    /// <summary>The socket calls this when the peer ends its sending direction or breaks the connection, but only if no read is waiting.</summary>
    public void OnPeerGone() => CancelClosed();

    /// <summary>Closes the connection cleanly after both directions have ended. Call this method on the reactor's thread.</summary>
    public void CloseNow()
    {
        if (!Interlocked.Exchange(ref _isAborted, true))
        {
            CloseInOrder();
        }
    }

    /// <summary>
    /// Sends the remaining output within a time limit, then closes the connection cleanly. After <see cref="Abort(ConnectionAbortedException)"/> this method
    /// only releases resources.
    /// </summary>
    [SuppressMessage("Usage", "CA2215", Justification = "The base class does nothing, and most connections end without waiting.")]
    public override ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return ValueTask.CompletedTask;
        }

        if (IsAborted)
        {
            Release();
            return ValueTask.CompletedTask;
        }

        var sending = Pipes.Writer.CompleteAsync();
        if (!sending.IsCompletedSuccessfully)
        {
            return DisposeSlowlyAsync(sending.AsTask());
        }

        CloseAndRelease();
        return ValueTask.CompletedTask;
    }

    async Task<bool> IOrderlyCloseFeature.CloseInOrderAsync(TimeSpan limit)
    {
        if (IsAborted)
        {
            return Socket.HasReadEnd;
        }

        var closing = new PeerClosing(this);
        try
        {
            await ShutdownSendAsync().WaitAsync(limit, Reactor.Time);
            Run(static self => ((PeerClosing)self!).OnReady(), closing);
            await closing.Ended.WaitAsync(limit, Reactor.Time);
        }
        catch (TimeoutException)
        {
            Abort();
            return false;
        }

        await DisposeAsync();
        return true;
    }

    // With io_uring, no request is left after the peer's end that would report a later reset. So the kernel is asked.
    bool IHalfCloseFeature.MayListen => !IsAborted && !Socket.SawBreak && !SocketOptions.IsOver(Socket.Descriptor);

    object IHomeThreadFeature.Home => Reactor;

    bool IHomeThreadFeature.IsCurrent => Reactor.IsCurrent;

    SynchronizationContext IHomeThreadFeature.Context => Reactor.Context;

    public ValueTask ReturnAsync() => Reactor.IsCurrent ? ValueTask.CompletedTask : new ValueTask(Reactor.Awaitable, 0);

    public ValueTask TakeTurnAsync() => Reactor.IsCurrent ? Reactor.Logins.TakeTurnAsync() : ValueTask.CompletedTask;

    public ValueTask<int> ReceiveAsync(Memory<byte> target, CancellationToken cancellationToken) => Pipes.Reader.ReceiveAsync(target, cancellationToken);

    /// <summary>Runs an action on the reactor's thread: immediately if the caller is on that thread, otherwise soon.</summary>
    public void Run(SendOrPostCallback action, object state)
    {
        if (Reactor.IsCurrent)
        {
            action(state);
        }
        else
        {
            Reactor.Post(action, state);
        }
    }

    private CancellationTokenSource WatchPeer()
    {
        var mine = new CancellationTokenSource();
        if (Interlocked.CompareExchange(ref _closed, mine, null) is { } first)
        {
            return first;
        }

        if (IsAborted)
        {
            mine.Cancel();
        }
        else
        {
            Run(static self => ((LinuxConnection)self!).Socket.WatchPeer(), this);
        }

        return mine;
    }

    private async ValueTask DisposeSlowlyAsync(Task sending)
    {
        try
        {
            await sending.WaitAsync(ClosingLimits.Send, Reactor.Time);
        }
        catch (Exception exception)
            when (exception is TimeoutException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The peer is gone or does not read, so nothing more can be sent.
            Abort();
        }

        CloseAndRelease();
    }

    private void CloseAndRelease()
    {
        if (!Interlocked.Exchange(ref _isAborted, true))
        {
            Run(static self => ((LinuxConnection)self!).CloseInOrder(), this);
        }

        Release();
    }

    private void Release()
    {
        if (_parts?.Pipes is { } pipes)
        {
            pipes.Reader.Complete();
            if (pipes.Writer.UnflushedBytes > 0)
            {
                Run(static self => ((LinuxPipes)self!).Writer.Discard(), pipes);
            }
        }

        _closed?.Cancel();
        _tls?.Dispose();
    }

    private void CloseInOrder()
    {
        Socket.DiscardReceived();
        CloseSocket(isReset: false);
    }

    private void CloseSocket(bool isReset)
    {
        Socket.Close(isReset);

        // The socket notifies only one waiter per direction, and a shutdown may have replaced a write as that waiter. The write would then never complete. So
        // the reader and the writer are notified directly.
        if (_parts?.Pipes is { } pipes)
        {
            pipes.Reader.OnReady();
            pipes.Writer.OnReady();
        }
    }

    // Cancelling a token runs other code's callbacks. So the token is cancelled on the thread pool, not on the caller's thread.
    private void CancelClosed()
    {
        if (Volatile.Read(ref _closed) is { } closed)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static source => source.Cancel(), closed, preferLocal: false);
        }
    }
}
