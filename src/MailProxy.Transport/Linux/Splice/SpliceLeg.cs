namespace MailProxy.Transport.Linux.Splice;

/// <summary>
/// Moves the data in one direction between two joined connections (a splice). A SpliceLeg reads only after it has sent all earlier data, so a slow receiver
/// slows down the sender. Small pieces are copied through the reactor's shared buffer. Large transfers between two sockets without TLS go through a pipe within
/// the kernel.
/// Only data that cannot be sent immediately is stored.
/// </summary>
internal sealed class SpliceLeg(SpliceJoin join, bool isToStore) : IReadinessWaiter
{
    // The piece size in octets at which the leg switches to splice(2) for a large transfer. Up to this size, copying is cheaper than splice(2) with its two
    // calls and its page handling.
    private const int SmallPiece = 16 * 1024;

    // A piece with fewer octets than this ends a large transfer.
    private const int BulkPiece = 4 * 1024;

    // The maximum number of pieces that are moved before the reactor's other sessions get their turn.
    private const int MaxPieces = 16;

    private PooledOctets _unsent;
    private SplicePipe? _pipe;
    private bool _isBulk;
    private bool _isEnding;

    // True if the leg waits for the guard, and not for a socket.
    private bool _isHeld;

    // True if the octets that follow the pipe's were left in the socket, for the follower to see.
    private bool _hasTail;

    private LinuxConnection From => isToStore ? join.Client : join.Store;

    private LinuxConnection To => isToStore ? join.Store : join.Client;

    private BufferPool Buffers => From.Reactor.Buffers;

    private SpliceEnd Closed => isToStore ? SpliceEnd.ClientClosed : SpliceEnd.StoreClosed;

    private SpliceEnd FromReset => isToStore ? SpliceEnd.ClientReset : SpliceEnd.StoreReset;

    private SpliceEnd ToReset => isToStore ? SpliceEnd.StoreReset : SpliceEnd.ClientReset;

    /// <summary>The number of octets that were sent or are waiting to be sent.</summary>
    public long Moved { get; private set; }

    /// <summary>True if the sender has finished sending, and the receiver was told so, or if nothing more can be read from a broken sender.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>True if everything that was read has been sent on.</summary>
    public bool HasSentAll => _unsent.IsEmpty && _pipe is null or { Filled: 0 };

    /// <summary>True if all that the sender has sent has left this machine.</summary>
    public bool HasDelivered => HasEnded && (To.Socket.IsClosed || (To.Socket.HasSentAll() && !SocketOptions.HasUnsent(To.Socket.Descriptor)));

    /// <summary>
    /// Takes over the data that the session left behind: output that it did not flush, and input that it did not consume. This data will be sent first.
    /// </summary>
    public void TakeOver()
    {
        var writer = To.Pipes.Writer;
        var ahead = From.Pipes.Reader.ReadAhead.Span;
        ahead = ahead[..Follow(ahead)];
        Moved += ahead.Length;
        _unsent.Add(writer.Unflushed.Span, Buffers);
        _unsent.Add(ahead, Buffers);
        writer.Discard();
        From.Pipes.Reader.Complete();
    }

    public void OnReady()
    {
        for (var i = 0; i < MaxPieces; i++)
        {
            if (join.HasStopped || HasEnded)
            {
                return;
            }

            if (From.Socket.IsClosed || To.Socket.IsClosed)
            {
                // The connection was aborted on this side.
                join.Stop(SpliceEnd.Cancelled);
                return;
            }

            if (join.Break == ToReset)
            {
                if (!isToStore && join.Guard is { } unserved)
                {
                    // What the client has sent must not wait for answers that are discarded.
                    unserved.StoreEnded();
                    join.WakeOther(this);
                }

                if (!Discard())
                {
                    return;
                }

                continue;
            }

            if (!TrySendRest())
            {
                return;
            }

            if (join.Guard is { } guard && SendForGuard(guard))
            {
                continue;
            }

            if (join.StopIfAtBoundary() || _isHeld)
            {
                return;
            }

            if (_isEnding)
            {
                PassEndOn();
                return;
            }

            if (!From.Socket.IsReadable)
            {
                // A large transfer goes from the socket directly to the pipe, so no data may be received in advance.
                From.Socket.WaitToRead(this, _isBulk ? 0 : SmallPiece);
                return;
            }

            Move();
        }

        ContinueSoon();
    }

    public void ContinueSoon() => From.Reactor.Post(static self => ((SpliceLeg)self!).OnReady(), this);

    public void WakeForGuard()
    {
        if (join.Guard!.HasOutput(isToStore) || (_isHeld && !join.Guard.IsHolding))
        {
            ContinueSoon();
        }
    }

    public void Release()
    {
        From.Socket.StopWaiting(this);
        To.Socket.StopWaiting(this);
        _unsent.Clear(Buffers);
        if (_pipe is { } pipe)
        {
            _pipe = null;
            From.Reactor.Pipes.Return(pipe);
        }
    }

    // The receiver is gone. The sender might stop reading if it could not write. Returns false if the leg must wait.
    private bool Discard()
    {
        if (_isEnding)
        {
            End();
            return false;
        }

        if (!From.Socket.IsReadable)
        {
            From.Socket.WaitToRead(this, SmallPiece);
            return false;
        }

        if (From.Socket.Receive(From.Reactor.Shared) is <= 0 and var result)
        {
            Count(result);
        }

        return true;
    }

    // Returns false if the guard had nothing for the receiver.
    private bool SendForGuard(ISpliceGuard guard)
    {
        if (_isEnding && !isToStore)
        {
            guard.StoreEnded();
        }

        var shared = From.Reactor.Shared;
        var taken = guard.Take(isToStore, shared);
        if (taken > 0)
        {
            Moved += taken;
            join.Touch();
            Send(shared.AsSpan(0, taken), isEndNext: false);
        }

        _isHeld = isToStore && guard.IsHolding;
        join.WakeOther(this);
        if (guard.HasGivenUp)
        {
            join.BeginEnding();
        }

        return taken > 0;
    }

    private void Move()
    {
        var isClear = From.Socket.Tls is null && To.Socket.Tls is null;
        var unseen = join.Follower?.Unseen(isToStore) ?? long.MaxValue;
        var tail = _isBulk && isClear && unseen == 0 ? join.Follower!.Tail(isToStore) : 0;
        if (tail > 0)
        {
            unseen = SocketOptions.Unread(From.Socket.Descriptor) - tail;
        }

        if (_isBulk && isClear && unseen >= BulkPiece && (_pipe ??= From.Reactor.Pipes.TryRent()) is { } pipe)
        {
            var wanted = (int)Math.Min(unseen, SplicePipe.Capacity);
            var filled = From.Socket.SpliceTo(pipe.WriteEnd, wanted);
            pipe.Filled = Math.Max(filled, 0);
            // A small piece means that the large transfer is over.
            _isBulk = filled >= Math.Min(BulkPiece, wanted);
            if (filled > 0)
            {
                join.Follower?.Pass(isToStore, filled);
            }

            _hasTail = Count(filled) && tail > 0;
            ReleaseEmptyPipe();
            return;
        }

        var shared = From.Reactor.Shared;
        // If a large transfer cannot use a pipe, its pieces are as large as the shared buffer.
        var piece = shared.AsSpan(0, isClear && !_isBulk ? SmallPiece : shared.Length);
        var received = From.Socket.Receive(piece);
        _isBulk = received >= SmallPiece || (_hasTail && tail > 0);
        _hasTail = false;
        if (!Count(received))
        {
            return;
        }

        // If this is the sender's last piece, the piece and the end of the stream are sent in a single TCP segment.
        _isEnding = From.Socket.HasReadEnd;
        var passing = Follow(piece[..received]);
        Moved -= received - passing;
        Send(piece[..passing], isEndNext: _isEnding);
    }

    private void Send(ReadOnlySpan<byte> octets, bool isEndNext)
    {
        while (octets.Length > 0)
        {
            var sent = To.Socket.Send(octets, isEndNext);
            if (sent < 0)
            {
                if (sent != LinuxSocket.WouldBlock)
                {
                    join.Broken(ToReset);
                    return;
                }

                _unsent.Add(octets, Buffers);
                return;
            }

            octets = octets[sent..];
        }
    }

    private int Follow(ReadOnlySpan<byte> octets) => join.Follower?.Follow(isToStore, octets) ?? octets.Length;

    // Returns true if octets were received.
    private bool Count(int received)
    {
        switch (received)
        {
            case > 0:
                Moved += received;
                join.Touch();
                return true;
            case 0:
                _isEnding = true;
                return false;
            case LinuxSocket.WouldBlock:
                From.Socket.Drained();
                return false;
            default:
                HasEnded = true;
                join.Broken(FromReset, isCut: From.Socket.Tls is { LateReason: LibSsl.SSL_R_UNEXPECTED_EOF_WHILE_READING });
                return false;
        }
    }

    // Returns true if nothing is left to send.
    private bool TrySendRest()
    {
        while (_pipe is { Filled: > 0 } pipe)
        {
            var sent = To.Socket.SpliceFrom(pipe.ReadEnd, pipe.Filled, hasMore: _hasTail);
            if (!MayGoOn(sent))
            {
                return false;
            }

            pipe.Filled -= sent;
        }

        ReleaseEmptyPipe();
        while (!_unsent.IsEmpty)
        {
            var sent = To.Socket.Send(_unsent.Span);
            if (!MayGoOn(sent))
            {
                return false;
            }

            _unsent.Remove(sent, Buffers);
        }

        return To.Socket.UnsentOctets == 0 || (From.Socket.Tls ?? To.Socket.Tls) is null || MayGoOn(LinuxSocket.WouldBlock);
    }

    private bool MayGoOn(int sent)
    {
        if (sent > 0)
        {
            join.Touch();
            return true;
        }

        if (sent == LinuxSocket.WouldBlock)
        {
            To.Socket.WaitToWrite(this);
        }
        else
        {
            join.Broken(ToReset);
        }

        return false;
    }

    private void ReleaseEmptyPipe()
    {
        if (_pipe is { Filled: 0 } empty)
        {
            _pipe = null;
            From.Reactor.Pipes.Return(empty);
        }
    }

    private void PassEndOn()
    {
        if (join.Break is not null)
        {
            // The kernel reports an error only once. After a write has got it, the end looks like an orderly one.
            End();
            return;
        }

        // HalfClosed starts the time limit for the other direction, so it is called before the receiver can see the end.
        join.HalfClosed(Closed);
        var result = To.Socket.FinishSending(this);
        if (result == LinuxSocket.WouldBlock)
        {
            return;
        }

        if (result < 0)
        {
            join.Broken(ToReset);
            return;
        }

        if (!join.IsLastLeg(this))
        {
            To.Socket.ShutdownSend();
            To.OnSendEnded();
        }

        End();
    }

    private void End()
    {
        HasEnded = true;
        join.LegEnded();
    }
}
