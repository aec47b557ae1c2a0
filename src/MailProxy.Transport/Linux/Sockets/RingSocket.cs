namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// A socket on a reactor with io_uring. A RingSocket waits for data with a request to the kernel. The completion of the request brings the data.
/// </summary>
internal sealed unsafe class RingSocket(Reactor reactor, int descriptor, LinuxConnection owner, bool isAccepted) :
    LinuxSocket(reactor, descriptor, owner, isAccepted)
{
    private RingWait _requests;

    // The value that RingQueue.SubmitCount had when this socket last added data to the ring. As long as SubmitCount is unchanged, that data has not been
    // submitted.
    private int _lastSubmit = -1;

    // True if the socket has more data after the octets that were received.
    private bool _hasMore;
    private bool _isEndLikely;

    // The data of the current completion. The memory is valid only until the reader returns.
    private byte* _octets;
    private int _length;

    // While an io_uring receive is pending, a direct system call could return the data out of order.
    public override bool MayReceiveNow => (_requests & RingWait.Octets) == 0;

    private bool HasUnsent => UnsentOctets > 0;

    private RingQueue Ring => Reactor.Ring!;

    protected override void AwaitArrivals(int most)
    {
        if ((_requests & (RingWait.Octets | RingWait.Readable)) != 0)
        {
            return;
        }

        if (most == 0)
        {
            Request(RingWait.Readable);
            return;
        }

        _requests |= RingWait.Octets;
        Ring.RequestOctets(Descriptor, Number, most);
    }

    /// <summary>Connects the socket, and notifies the waiter once when the attempt has succeeded or failed.</summary>
    public void Connect(IReadinessWaiter waiter, ReadOnlySpan<byte> address)
    {
        WriteWaiter = waiter;
        _requests |= RingWait.Connected;
        Ring.Connect(Descriptor, Number, address);
    }

    protected override void AwaitRoom() => Request(RingWait.Writable);

    public override void WatchPeer()
    {
        if (!IsClosed)
        {
            Request(RingWait.PeerEnd);
        }
    }

    public override int SpliceTo(int pipe, int limit) => DataOrError(base.SpliceTo(pipe, limit));

    public override int SpliceFrom(int pipe, int limit, bool hasMore) => HasSentAll() ? base.SpliceFrom(pipe, limit, hasMore) : WouldBlock;

    public override bool HasSentAll()
    {
        if (_lastSubmit == Ring.SubmitCount)
        {
            Ring.SubmitAll();
        }

        return !HasUnsent;
    }

    public override void Detach()
    {
        HasSentAll();
        CancelAndWait(_requests);
        Reactor.Remove(Number);
    }

    public override void Attach(Reactor reactor)
    {
        base.Attach(reactor);
        if (HasUnsent)
        {
            Request(RingWait.Writable);
        }
    }

    public override void OnCompletion(RingWait wait, in RingCompletion completion, ReadOnlySpan<byte> octets)
    {
        if ((completion.Flags & IoUringCalls.StaysActive) == 0)
        {
            _requests &= ~wait;
        }

        switch (wait)
        {
            case RingWait.Octets:
                OnOctets(completion, octets);
                break;
            case RingWait.PeerEnd when completion.Result > 0:
                OnPeerEnd((uint)completion.Result);
                break;
            case RingWait.Writable when completion.Result > 0:
                OnWritable((uint)completion.Result);
                break;
            case RingWait.Connected:
                OnConnected(completion.Result);
                break;
            case RingWait.Sent:
                OnSendIncomplete(completion.Result, octets);
                break;
            case RingWait.Readable when completion.Result > 0:
                OnEvents((uint)completion.Result);
                break;
        }
    }

    protected override ulong Begin() => Reactor.Register(this);

    protected override void End(int descriptor)
    {
        // Active requests would keep the socket open, so they are cancelled.
        for (var wait = RingWait.Changes; _requests != RingWait.None; wait = Next(wait))
        {
            if ((_requests & wait) != 0)
            {
                _requests &= ~wait;
                Ring.Cancel(Number, wait);
            }
        }

        base.End(descriptor);
    }

    protected override int SendClear(ReadOnlySpan<byte> octets, bool isEndNext)
    {
        if (!isEndNext && Error == 0)
        {
            if (_lastSubmit == Ring.SubmitCount && Ring.TryAppend(Number, octets))
            {
                return octets.Length;
            }

            if (_lastSubmit != Ring.SubmitCount && Ring.TrySend(Descriptor, Number, octets))
            {
                AvoidDelay();
                _lastSubmit = Ring.SubmitCount;
                return octets.Length;
            }
        }

        // Data that was passed to the ring must be sent first. A direct system call would otherwise send the data out of order.
        return !HasSentAll() ? WouldBlock : base.SendClear(octets, isEndNext);
    }

    public override int ReceiveClear(Span<byte> target)
    {
        if (_length > 0)
        {
            var length = Math.Min(_length, target.Length);
            new ReadOnlySpan<byte>(_octets, length).CopyTo(target);
            _octets += length;
            _length -= length;
            return Taken(length, isAll: _length == 0);
        }

        if (HasEarlyOctets)
        {
            ref var early = ref Kept!.Early;
            var length = Math.Min(early.Length, target.Length);
            early.Span[..length].CopyTo(target);
            early.Remove(length, Reactor.Buffers);
            return Taken(length, isAll: early.IsEmpty);
        }

        if (HasReadFin)
        {
            return -Error;
        }

        return MayReceiveNow ? DataOrError(base.ReceiveClear(target)) : WouldBlock;
    }

    // A send may have found the error while the kernel still has what the peer sent before it.
    private int DataOrError(int received)
    {
        if (Error == 0)
        {
            return received;
        }

        (HasArrivals, HasReadFin) = (true, false);
        return received > 0 ? received : -Error;
    }

    private static RingWait Next(RingWait wait) => (RingWait)((int)wait << 1);

    private void Request(RingWait wait)
    {
        if ((_requests & wait) == 0)
        {
            _requests |= wait;
            Ring.RequestEvent(Descriptor, Number, wait);
        }
    }

    private void OnSendIncomplete(int result, ReadOnlySpan<byte> rest)
    {
        if ((result >= 0 || result == WouldBlock) && !rest.IsEmpty)
        {
            SendLater(rest);
        }
        else if (result >= 0 || result == WouldBlock)
        {
            // The number of octets sent is unknown, so the connection cannot go on.
            Owner.Abort();
        }
        else if (Error == 0)
        {
            Error = -result;
        }
    }

    private void OnWritable(uint events)
    {
        if ((events & ~EpollEvents.PeerHangUp) == 0)
        {
            // The peer has stopped sending, but there is still no room to write. If the io_uring request that waits for room has ended, make a new request.
            if ((_requests & RingWait.Writable) == 0 && (WriteWaiter is not null || HasUnsent))
            {
                Request(RingWait.Writable);
            }

            return;
        }

        // Only the writer is notified. The reader has its own completion, which may still bring data.
        OnRoom(events);
    }

    private void OnConnected(int result)
    {
        Error = -result;
        SawBreak = result < 0;
        OnRoom(0);
    }

    private void CancelAndWait(RingWait waits)
    {
        for (var wait = RingWait.Changes; (_requests & waits) != RingWait.None; wait = wait == RingWait.Connected ? RingWait.Changes : Next(wait))
        {
            if ((_requests & waits & wait) != 0)
            {
                Ring.CancelAndWait(this, Number, wait);
            }
        }
    }

    private void OnOctets(in RingCompletion completion, ReadOnlySpan<byte> octets)
    {
        if (completion.Result == -Errno.Cancelled)
        {
            return;
        }

        // If no data came with the completion, the reader must try to read from the socket.
        HasArrivals = true;
        if (completion.Result < 0 && completion.Result is not (-Errno.NoBuffers or WouldBlock))
        {
            Error = -completion.Result;
        }

        HasReadFin = completion.Result == 0;
        if (octets.IsEmpty)
        {
            NotifyReader();
            return;
        }

        _hasMore = octets.Length == RingBuffers.Size;
        _isEndLikely = !_hasMore && (completion.Flags & IoUringCalls.HasMore) != 0;
        fixed (byte* start = octets)
        {
            _octets = start;
            _length = octets.Length;
            try
            {
                NotifyReader();
                if (!IsClosed && _length > 0)
                {
                    (Kept ??= new()).Early.Add(new ReadOnlySpan<byte>(_octets, _length), Reactor.Buffers);
                }
            }
            finally
            {
                // After this method, the ring uses the memory for other connections.
                _octets = null;
                _length = 0;
            }
        }
    }

    private int Taken(int length, bool isAll)
    {
        OnAnswer();
        if (isAll)
        {
            if (_isEndLikely)
            {
                // The peer may have stopped sending right after these octets. A peek finds that out, so that the proxy can pass on the octets and the FIN in a
                // single TCP segment.
                byte next;
                var seen = Libc.Receive(Descriptor, &next, 1, Libc.Peek);
                HasReadFin = seen == 0;
                _hasMore = seen != 0;
                if (seen < 0 && Marshal.GetLastPInvokeError() is not Errno.Again and var errno)
                {
                    // The error is stored, because the kernel reports it only once. To the next system call, the connection would seem to have closed normally.
                    Error = errno;
                }
            }

            HasArrivals = _hasMore || HasReadFin;
            _isEndLikely = false;
        }

        return length;
    }
}
