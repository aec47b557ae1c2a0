namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// The Input of a connection. The Input receives data only during a read, and has a buffer only while there is unconsumed data. The caller decides how much of
/// the data it consumes.
/// </summary>
internal sealed class SocketPipeReader(LinuxConnection connection) : PipeReader, IReadinessWaiter
{
    // The maximum number of octets that one receive call takes from the socket. This is enough for a typical message. If the caller has a size limit of its
    // own, at most this many octets are received beyond that limit.
    private const int MaxReceive = 16 * 1024;

    // After this many receive calls on one connection, the other connections get their turn, even if the peer keeps sending.
    private const int MaxReceivesPerTurn = 8;

    private readonly Completion<ReadResult> _completion = new();
    private PooledOctets _received;

    // The number of received octets that the caller has examined. The next read waits for further octets.
    private int _examined;
    private bool _hasEnded;
    private bool _isCompleted;
    private bool _isPending;

    // True while the caller uses the result of a read.
    private bool _isLent;
    private bool _cancelNext;
    private int _turn;
    private int _receives;
    private int _most = MaxReceive;
    private CancellationToken _token;

    // The cancellation token of the last read. This token stays registered, because a session normally uses the same token for all reads.
    private CancellationToken _registered;
    private CancellationTokenRegistration _registration;

    /// <summary>All octets that were received but not consumed, including those that were examined.</summary>
    public ReadOnlyMemory<byte> ReadAhead => _received.Memory;

    public int Capacity => _received.Capacity;

    private BufferPool Buffers => connection.Reactor.Buffers;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<ReadResult>(cancellationToken);
        }

        if (TryReadBuffered(out var result))
        {
            return ValueTask.FromResult(result);
        }

        var reactor = connection.Reactor;
        if (reactor.IsCurrent && MayReceive(reactor.Turn))
        {
            try
            {
                if (TryReceive(out result))
                {
                    return ValueTask.FromResult(result);
                }
            }
            catch (Exception exception)
            {
                return ValueTask.FromException<ReadResult>(exception);
            }

            Wait(cancellationToken);
            connection.Socket.WaitToRead(this, _most);
            return _completion.Task;
        }

        Wait(cancellationToken);
        var pending = _completion.Task;
        Interlocked.MemoryBarrier();
        if (cancellationToken.IsCancellationRequested)
        {
            // The token was cancelled after the check above. The token's callback may have run too early, when there was no pending read to cancel. So the
            // callback is posted again.
            PostTokenCancelled();
        }

        reactor.Post(static self => ((SocketPipeReader)self!).OnReady(), this);
        return pending;
    }

    /// <summary>Receives at most as many octets as <paramref name="target"/> holds, and leaves the rest in the socket.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        var (reactor, socket) = (connection.Reactor, connection.Socket);
        if (target.IsEmpty)
        {
            // A call with an empty target only waits for data. If the last receive filled its buffer, the socket probably has more, so the call returns at
            // once. The data stays in the socket, so that the next call can receive a large piece.
            return reactor.IsCurrent && socket.IsReadable ? ValueTask.FromResult(0) : WaitForDataAsync(cancellationToken);
        }

        var isFree = _received.IsEmpty && !_isPending && !_isCompleted && !_hasEnded && !Volatile.Read(ref _cancelNext);
        if (!isFree || cancellationToken.IsCancellationRequested || !reactor.IsCurrent || socket.IsClosed || !socket.MayReceiveNow || !MayReceive(reactor.Turn))
        {
            return ReceiveSlowlyAsync(target, cancellationToken);
        }

        // Receiving into the caller's memory saves two copies, which matters for large transfers. The socket is read even if no event has reported data. A
        // caller that wants to reuse the connection must learn at once if the peer has closed it.
        var received = socket.Receive(target.Span);
        _hasEnded = received == 0;
        return received >= 0 ? ValueTask.FromResult(received)
            : received == LinuxSocket.WouldBlock ? ReceiveSlowlyAsync(target, cancellationToken)
            : ValueTask.FromException<int>(socket.ErrorOf(received));
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> WaitForDataAsync(CancellationToken cancellationToken)
    {
        AdvanceTo((await ReadAsync(cancellationToken)).Buffer.Start);
        return 0;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveSlowlyAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        _most = Math.Min(target.Length, MaxReceive);
        try
        {
            var result = await ReadAsync(cancellationToken);

            // An earlier read may have left more octets than the target can hold.
            var taken = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, target.Length));
            taken.CopyTo(target.Span);
            AdvanceTo(taken.End);
            return (int)taken.Length;
        }
        finally
        {
            _most = MaxReceive;
        }
    }

    public override bool TryRead(out ReadResult result) => TryReadBuffered(out result);

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var taken = _received.CountTo(consumed);
        _examined = Math.Max(_received.CountTo(examined) - taken, 0);
        _received.Remove(taken, Buffers);
        _isLent = false;
    }

    public override void CancelPendingRead()
    {
        Volatile.Write(ref _cancelNext, true);
        connection.Reactor.Post(static self => ((SocketPipeReader)self!).EndCancelled(), this);
    }

    public override void Complete(Exception? exception = null)
    {
        _isCompleted = true;
        _registration.Unregister();
        (_registration, _registered) = (default, default);
        if (connection.Reactor.IsCurrent && !_isPending && !_isLent)
        {
            _received.Clear(Buffers);
        }
        else
        {
            // Another thread may be using the buffer: SocketsHttpHandler disposes a connection while a read is pending.
            _received.Forget(Buffers);
        }
    }

    /// <summary>Continues a pending read, on the reactor's thread.</summary>
    public void OnReady()
    {
        if (!_isPending)
        {
            return;
        }

        ReadResult result;
        try
        {
            if (!TryReceive(out result))
            {
                connection.Socket.WaitToRead(this, _most);
                return;
            }
        }
        catch (Exception exception)
        {
            EndWait();
            _completion.Fail(exception);
            return;
        }

        EndWait();
        _completion.Succeed(result);
    }

    private bool MayReceive(int turn)
    {
        if (_turn != turn)
        {
            (_turn, _receives) = (turn, 0);
        }

        return ++_receives <= MaxReceivesPerTurn;
    }

    private bool TryReadBuffered(out ReadResult result)
    {
        ObjectDisposedException.ThrowIf(_isCompleted, this);
        var isCancelled = Volatile.Read(ref _cancelNext);
        if (!isCancelled && !_hasEnded && _examined == _received.Length)
        {
            result = default;
            return false;
        }

        Volatile.Write(ref _cancelNext, false);
        result = Result(isCancelled);
        return true;
    }

    private ReadResult Result(bool isCancelled)
    {
        _isLent = true;
        return new ReadResult(_received.Sequence, isCancelled, _hasEnded);
    }

    private bool TryReceive(out ReadResult result)
    {
        result = default;
        var socket = connection.Socket;
        if (socket.IsClosed)
        {
            throw ChannelErrors.Aborted();
        }

        if (!socket.IsReadable)
        {
            return false;
        }

        // Data is received into the reactor's shared buffer, and then copied into a buffer of the right size. A connection that waits for data needs no buffer.
        var piece = connection.Reactor.Shared.AsSpan(0, _most);
        var received = socket.Receive(piece);
        if (received > 0)
        {
            _received.Add(piece[..received], Buffers);
            connection.ChargeBuffers();
            result = Result(isCancelled: false);
            return true;
        }

        if (received == LinuxSocket.WouldBlock)
        {
            return false;
        }

        if (received < 0)
        {
            throw socket.ErrorOf(received);
        }

        _hasEnded = true;
        result = Result(isCancelled: false);
        return true;
    }

    private void Wait(CancellationToken cancellationToken)
    {
        if (_isPending)
        {
            throw new InvalidOperationException("Another read has not completed yet.");
        }

        connection.ChargeBuffers();
        _isPending = true;
        _completion.Begin();
        _token = cancellationToken;
        if (cancellationToken.CanBeCanceled && cancellationToken != _registered)
        {
            _registration.Unregister();
            _registered = cancellationToken;
            _registration = cancellationToken.UnsafeRegister(static self => ((SocketPipeReader)self!).PostTokenCancelled(), this);
        }
    }

    private void EndWait()
    {
        _isPending = false;
        connection.Socket.StopWaiting(this);

        // The token can safely stay registered: its callback does nothing if no read is pending or another token is in use.
        _token = default;
    }

    private void PostTokenCancelled() => connection.Reactor.Post(static self => ((SocketPipeReader)self!).EndByToken(), this);

    private void EndByToken()
    {
        if (_isPending && _token.IsCancellationRequested)
        {
            var token = _token;
            EndWait();
            _completion.Fail(new OperationCanceledException(token));
        }
    }

    private void EndCancelled()
    {
        if (_isPending && Volatile.Read(ref _cancelNext))
        {
            Volatile.Write(ref _cancelNext, false);
            EndWait();
            _completion.Succeed(Result(isCancelled: true));
        }
    }
}
