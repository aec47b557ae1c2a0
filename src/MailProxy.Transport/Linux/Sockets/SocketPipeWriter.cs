namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// The Output of a connection. The Output collects written data and sends it at the flush. The flush waits if the peer does not read. Memory is needed only for
/// unsent data.
/// </summary>
internal sealed class SocketPipeWriter(LinuxConnection connection) : PipeWriter, IReadinessWaiter
{
    // This object is created at the first wait, because most connections never have to wait.
    private Completion<FlushResult>? _completion;
    private PooledOctets _written;
    private ReadOnlyMemory<byte> _source;
    private bool _isPending;
    private bool _isEndNext;
    private bool _isCompleted;
    private CancellationToken _token;
    private CancellationTokenRegistration _registration;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _written.Length;

    public int Capacity => _written.Capacity;

    private BufferPool Buffers => connection.Reactor.Buffers;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        _written.Reserve(Math.Max(sizeHint, 1), Buffers);
        return _written.FreeMemory;
    }

    public override Span<byte> GetSpan(int sizeHint = 0)
    {
        _written.Reserve(Math.Max(sizeHint, 1), Buffers);
        return _written.FreeSpan;
    }

    public override void Advance(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)bytes, (uint)_written.FreeSpan.Length, nameof(bytes));
        _written.Extend(bytes);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => SendAsync(default, cancellationToken);

    /// <summary>Sends directly from the caller's memory. The memory must not change until the write has ended.</summary>
    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default) =>
        SendAsync(source, cancellationToken);

    /// <summary>Does nothing. A flush can be cancelled only by its token.</summary>
    public override void CancelPendingFlush()
    {
        // A flush ends when the peer reads, when its token is cancelled, or when the connection is aborted.
    }

    public override void Complete(Exception? exception = null) => connection.StartShutdownSend();

    /// <summary>Sends the remaining data and ends the sending direction.</summary>
    public override async ValueTask CompleteAsync(Exception? exception = null)
    {
        if (!_isCompleted && UnflushedBytes > 0 && !connection.IsAborted)
        {
            // The remaining data and the FIN are sent in a single segment.
            _isEndNext = true;
            await FlushAsync();
        }

        _isCompleted = true;
        await connection.ShutdownSendAsync();
    }

    /// <summary>The data that was written but not flushed. The memory is valid until the next write.</summary>
    public ReadOnlyMemory<byte> Unflushed => _written.Memory;

    /// <summary>
    /// Drops data that was written but not flushed. If a flush is pending, this method does nothing, because the flush drops its own data. Call this method on
    /// the reactor's thread.
    /// </summary>
    public void Discard()
    {
        if (!_isPending)
        {
            Drop();
        }
    }

    /// <summary>Continues a pending flush, on the reactor's thread.</summary>
    public void OnReady()
    {
        if (!_isPending)
        {
            return;
        }

        try
        {
            if (!TrySend())
            {
                connection.Socket.WaitToWrite(this);
                return;
            }
        }
        catch (Exception exception)
        {
            Drop();
            EndWait();
            _completion!.Fail(exception);
            return;
        }

        EndWait();
        _completion!.Succeed(default);
    }

    private ValueTask<FlushResult> SendAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<FlushResult>(cancellationToken);
        }

        if (_isCompleted)
        {
            throw new InvalidOperationException("The Output was completed.") { Source = "System.IO.Pipelines" };
        }

        if (_isPending)
        {
            throw new InvalidOperationException("Another flush has not completed yet.");
        }

        _source = source;
        var reactor = connection.Reactor;
        if (!reactor.IsCurrent)
        {
            Wait(cancellationToken);
            var pending = _completion!.Task;
            reactor.Post(static self => ((SocketPipeWriter)self!).OnReady(), this);
            return pending;
        }

        try
        {
            if (TrySend())
            {
                return new ValueTask<FlushResult>(default(FlushResult));
            }
        }
        catch (Exception exception)
        {
            Drop();
            return ValueTask.FromException<FlushResult>(exception);
        }

        Wait(cancellationToken);
        connection.Socket.WaitToWrite(this);
        return _completion!.Task;
    }

    // Sends the collected data first, then the caller's memory.
    private bool TrySend()
    {
        while (!_written.IsEmpty || !_source.IsEmpty)
        {
            var socket = connection.Socket;
            if (socket.IsClosed)
            {
                throw ChannelErrors.Aborted();
            }

            var isWritten = !_written.IsEmpty;
            var sent = socket.Send(isWritten ? _written.Span : _source.Span, _isEndNext);
            if (sent == LinuxSocket.WouldBlock)
            {
                return false;
            }

            if (sent < 0)
            {
                throw socket.ErrorOf(sent);
            }

            if (isWritten)
            {
                _written.Remove(sent, Buffers);
            }
            else
            {
                _source = _source[sent..];
            }
        }

        Drop();
        if (_isPending && connection.Socket.Failure is < 0 and var failure)
        {
            // The last records were waiting for room when the connection ended.
            throw connection.Socket.ErrorOf(failure);
        }

        return !connection.Socket.HasUnsentRecords;
    }

    private void Drop()
    {
        _source = default;
        _written.Clear(Buffers);
    }

    private void Wait(CancellationToken cancellationToken)
    {
        connection.ChargeBuffers();
        _isPending = true;
        _completion ??= new();
        _completion.Begin();
        if (cancellationToken.CanBeCanceled)
        {
            _token = cancellationToken;
            _registration = cancellationToken.UnsafeRegister(static self => ((SocketPipeWriter)self!).PostTokenCancelled(), this);
        }
    }

    private void EndWait()
    {
        _isPending = false;
        connection.Socket.StopWaiting(this);
        _token = default;
        _registration.Unregister();
        _registration = default;
    }

    private void PostTokenCancelled() => connection.Reactor.Post(static self => ((SocketPipeWriter)self!).EndByToken(), this);

    private void EndByToken()
    {
        if (_isPending && _token.IsCancellationRequested)
        {
            var token = _token;
            // After a cancelled write, the caller may change the memory that it passed, so the rest of that memory is not sent. Data in this writer's own
            // buffer stays for the next flush.
            _source = default;
            EndWait();
            _completion!.Fail(new OperationCanceledException(token));
        }
    }
}
