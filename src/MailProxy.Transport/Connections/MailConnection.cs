using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Transport.Connections;

/// <summary>A connection of the portable and memory transports: a channel, pipes for the session, and TLS if TLS was negotiated.</summary>
internal sealed class MailConnection : ConnectionContext, IPrefaceFeature, IOrderlyCloseFeature
{
    private static long _lastId;

    private readonly CancellationTokenSource _closed = new();
    private readonly Lock _shutdownGate = new();
    private readonly TimeProvider _time;
    private ConnectionPipes _pipes;
    private TlsStream? _tls;
    private Task? _shutdown;
    private IDictionary<object, object?>? _items;
    private IDuplexPipe _transport;
    private bool _isAborted;
    private bool _isDisposed;

    public MailConnection(ByteChannel channel, SpliceSweep sweep)
    {
        Channel = channel;
        _time = sweep.Time;
        ConnectionId = "c" + Interlocked.Increment(ref _lastId).ToString("x", CultureInfo.InvariantCulture);
        LocalEndPoint = channel.LocalEndPoint;
        RemoteEndPoint = channel.RemoteEndPoint;
        ConnectionClosed = _closed.Token;
        _transport = _pipes = new ConnectionPipes(this, channel);
        Features.Set<ITlsFeature>(new ConnectionTls(this, _time));
        Features.Set<ISpliceFeature>(new ConnectionSplice(this, sweep));
        Features.Set<IPrefaceFeature>(this);
        Features.Set<IOrderlyCloseFeature>(this);
    }

    public override string ConnectionId { get; set; }

    public override IFeatureCollection Features { get; } = new FeatureCollection(initialCapacity: 3);

    public override IDictionary<object, object?> Items { get => _items ??= new ConnectionItems(); set => _items = value; }

    public override IDuplexPipe Transport { get => _transport; set => _transport = value; }

    public override CancellationToken ConnectionClosed { get; set; }

    public override EndPoint? LocalEndPoint { get; set; }

    public override EndPoint? RemoteEndPoint { get; set; }

    public ByteChannel Channel { get; }

    /// <summary>The stream that carries the session's data: the TLS stream if the connection has TLS, otherwise the channel.</summary>
    public Stream Stream => (Stream?)_tls ?? Channel;

    /// <summary>
    /// The pipes through which the session reads and writes <see cref="Stream"/>. This property returns the same pipes even if <see cref="Transport"/> is
    /// replaced by a wrapper.
    /// </summary>
    public ConnectionPipes Pipes => _pipes;

    ValueTask<int> IPrefaceFeature.ReceiveAsync(Memory<byte> target, CancellationToken cancellationToken) => Channel.ReadAsync(target, cancellationToken);

    public async ValueTask UpgradeAsync(SslStream ssl, SslStreamLimits records)
    {
        var clear = _pipes;
        _tls = new TlsStream(ssl, records);
        _transport = _pipes = new ConnectionPipes(this, _tls);
        await clear.RetireAsync();
    }

    /// <summary>Shuts down sending with close_notify (if there is TLS) and FIN. The peer can still send data.</summary>
    public Task ShutdownSendAsync()
    {
        lock (_shutdownGate)
        {
            return _shutdown ??= ShutdownSendOnceAsync();
        }
    }

    /// <summary>Starts <see cref="ShutdownSendAsync"/> for callers that cannot wait. <see cref="DisposeAsync"/> waits until the shutdown has ended.</summary>
    public void StartShutdownSend() => _ = ShutdownSendAsync();

    public override void Abort(ConnectionAbortedException abortReason)
    {
        if (Interlocked.Exchange(ref _isAborted, true))
        {
            return;
        }

        Channel.Abort();
        // Cancelling a token runs callbacks of other code, so the token is cancelled on the thread pool and not in the caller.
        ThreadPool.UnsafeQueueUserWorkItem(static closed => closed.Cancel(), _closed, preferLocal: false);
    }

    /// <summary>
    /// Sends the remaining output within a time limit, then closes the connection cleanly. After <see cref="Abort(ConnectionAbortedException)"/> this method
    /// only releases resources.
    /// </summary>
    public override async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        if (!_isAborted)
        {
            await SendRemainingAsync();
        }

        await _pipes.Input.CompleteAsync();
        await Channel.DisposeAsync();
        if (_tls is not null)
        {
            await _tls.DisposeAsync();
        }

        if (!Interlocked.Exchange(ref _isAborted, true))
        {
            await _closed.CancelAsync();
        }

        await base.DisposeAsync();
    }

    async Task<bool> IOrderlyCloseFeature.CloseInOrderAsync(TimeSpan limit)
    {
        if (_isAborted)
        {
            return false;
        }

        using var late = new CancellationTokenSource(limit, _time);
        try
        {
            await ShutdownSendAsync().WaitAsync(late.Token);

            // Data that still arrives will be discarded, so it is read without decryption.
            var scrap = new byte[4096];
            while (await Channel.ReadAsync(scrap, late.Token) > 0)
            {
            }
        }
        catch (ConnectionResetException)
        {
            // A reset also means that the peer has closed the connection.
            return await DisposedAsync();
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ConnectionAbortedException or ObjectDisposedException)
        {
            Abort();
            return false;
        }

        return await DisposedAsync();
    }

    private async Task<bool> DisposedAsync()
    {
        await DisposeAsync();
        return true;
    }

    private async Task SendRemainingAsync()
    {
        try
        {
            await CompleteOutputAsync().WaitAsync(ClosingLimits.Send, _time);
            Channel.DiscardReceived();
        }
        catch (Exception exception)
            when (exception is TimeoutException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The peer is gone or does not read, so nothing more can be sent.
            Channel.Abort();
        }
    }

    private async Task CompleteOutputAsync()
    {
        await _pipes.Output.CompleteAsync();
        await ShutdownSendAsync();
    }

    private async Task ShutdownSendOnceAsync()
    {
        try
        {
            await (_tls?.ShutdownAsync() ?? Task.CompletedTask);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // No close_notify could be sent. If the peer is still there, the reset tells the peer that the data is incomplete.
            Channel.Abort();
            return;
        }

        Channel.ShutdownSend();
    }
}
