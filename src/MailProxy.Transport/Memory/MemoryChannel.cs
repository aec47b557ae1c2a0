namespace MailProxy.Transport.Memory;

/// <summary>One end of a connection in memory. Each direction has a pipe with a limited buffer, like a socket's.</summary>
internal sealed class MemoryChannel(PipeReader reader, PipeWriter writer, EndPoint local, EndPoint remote) : ByteChannel
{
    // The size of a pipe's buffer in octets, about the same as for a loopback socket. The buffer is large enough for mail commands, and small enough for tests
    // in which a writer waits for a slow reader.
    private const int PauseAt = 64 * 1024;

    private static readonly PipeOptions Options = new(pauseWriterThreshold: PauseAt, resumeWriterThreshold: PauseAt / 2, useSynchronizationContext: false);

    private readonly Lock _gate = new();
    private bool _hasEndedSend;
    private volatile bool _isClosed;
    private Task _lastFlush = Task.CompletedTask;

    public override EndPoint LocalEndPoint => local;

    public override EndPoint RemoteEndPoint => remote;

    public static (MemoryChannel Dialler, MemoryChannel Listener) CreatePair(EndPoint dialler, EndPoint listener)
    {
        var up = new Pipe(Options);
        var down = new Pipe(Options);
        return (new MemoryChannel(down.Reader, up.Writer, dialler, listener), new MemoryChannel(up.Reader, down.Writer, listener, dialler));
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ReadResult result;
        try
        {
            ThrowIfClosed();
            result = await reader.ReadAsync(cancellationToken);
        }
        catch (InvalidOperationException exception)
        {
            throw ChannelErrors.Aborted(exception);
        }

        // Without the lock, Close could release the pipe's memory between the read and the copy.
        lock (_gate)
        {
            ThrowIfClosed();
            var length = (int)Math.Min(buffer.Length, result.Buffer.Length);
            var taken = result.Buffer.Slice(0, length);
            taken.CopyTo(buffer.Span);
            // Octets that did not fit into the buffer are not marked as examined, so the next read returns them immediately.
            reader.AdvanceTo(taken.End);
            return length;
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        FlushResult result;
        try
        {
            ThrowIfClosed();
            await _lastFlush;
            result = await writer.WriteAsync(buffer, cancellationToken);
        }
        catch (InvalidOperationException exception)
        {
            throw ChannelErrors.Aborted(exception);
        }

        ThrowIfClosed();
        if (result.IsCompleted)
        {
            // The other end is gone, so nobody will read the written data.
            throw ChannelErrors.Reset();
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ThrowIfClosed();
        writer.Write(buffer);
        // The flush is not awaited. The reader sees the octets immediately, and the writer need not wait for a slow reader.
        _lastFlush = writer.FlushAsync(CancellationToken.None).AsTask();
    }

    public override void ShutdownSend()
    {
        lock (_gate)
        {
            if (!_hasEndedSend)
            {
                _hasEndedSend = true;
                writer.Complete();
            }
        }
    }

    public override void Abort() => Close(ChannelErrors.Reset());

    public override void DiscardReceived()
    {
        // Only sockets need to discard unread data. If a pipe is closed with unread octets, the peer still gets everything that was sent to it.
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Close(null);
        }

        base.Dispose(disposing);
    }

    // If error is not null, the peer's next read fails even if data is unread, as after a reset.
    private void Close(Exception? error)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            reader.CancelPendingRead();
            writer.CancelPendingFlush();
            reader.Complete(error);
            if (!_hasEndedSend)
            {
                _hasEndedSend = true;
                writer.Complete(error);
            }
        }
    }

    private void ThrowIfClosed()
    {
        if (_isClosed)
        {
            throw ChannelErrors.Aborted();
        }
    }
}
