namespace MailProxy.Transport.Connections;

/// <summary>
/// Wraps an SslStream so that close_notify is never sent during a read. Two threads must not use a TLS object at the same time. When a client and a store are
/// joined (a splice), one direction may end while the other waits for data. A plain SslStream would then send close_notify during a read.
/// </summary>
internal sealed class TlsStream(SslStream ssl, SslStreamLimits records) : AsyncStream
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _yield = new();
    private readonly TaskCompletionSource _hasShutDown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource? _reading;
    private CancellationToken _readingFor;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            if (_yield.IsCancellationRequested)
            {
                await _hasShutDown.Task.WaitAsync(cancellationToken);
                return Counted(await ssl.ReadAsync(buffer, cancellationToken));
            }

            await _turn.WaitAsync(cancellationToken);
            try
            {
                return Counted(await ssl.ReadAsync(buffer, YieldingToken(cancellationToken)));
            }
            catch (OperationCanceledException) when (_yield.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                // The read was cancelled so that the shutdown can run. SslStream keeps a partly received record, so nothing is lost, and the loop reads again.
            }
            finally
            {
                _turn.Release();
            }
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        ssl.WriteAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => ssl.Write(buffer);

    /// <summary>Sends close_notify (RFC 8446 6.1). Call this method once. A waiting read continues after the close_notify was sent.</summary>
    public async Task ShutdownAsync()
    {
        await _yield.CancelAsync();
        await _turn.WaitAsync();
        try
        {
            await ssl.ShutdownAsync();
        }
        finally
        {
            _turn.Release();
            _hasShutDown.TrySetResult();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            ssl.Dispose();
            _reading?.Dispose();
        }

        base.Dispose(disposing);
    }

    private int Counted(int read)
    {
        records.Delivered(read);
        return read;
    }

    // Reads with the same token share one linked token source. This saves creating a source for each read.
    private CancellationToken YieldingToken(CancellationToken cancellationToken)
    {
        if (!cancellationToken.CanBeCanceled)
        {
            return _yield.Token;
        }

        if (_reading is null || _readingFor != cancellationToken)
        {
            _reading?.Dispose();
            _reading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _yield.Token);
            _readingFor = cancellationToken;
        }

        return _reading.Token;
    }
}
