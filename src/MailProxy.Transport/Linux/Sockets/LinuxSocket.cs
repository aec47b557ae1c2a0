namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// A connected socket, with or without TLS. The socket's calls never block, and each direction has at most one waiter. All methods run on the thread that
/// serves the connection (its reactor). The reactor watches the descriptor from the beginning, unless this is a <see cref="RingSocket"/>.
/// </summary>
internal unsafe class LinuxSocket : EventTarget, IDisposable
{
    /// <summary>The result of a call that would have to wait.</summary>
    public const int WouldBlock = -Errno.Again;

    private const uint Broken = EpollEvents.HangUp | EpollEvents.Error;

    private int _descriptor;
    private bool _sawPeerEnd;
    private bool _isNoDelay;
    private bool _isKeptAlive;
    private bool _isAnswerDue;

    /// <summary>Takes ownership of a non-blocking descriptor and watches it. An accepted socket already has the options of its listener.</summary>
    public LinuxSocket(Reactor reactor, int descriptor, LinuxConnection owner, bool isAccepted)
    {
        (_isNoDelay, _isKeptAlive) = (isAccepted, isAccepted);
        Reactor = reactor;
        _descriptor = descriptor;
        Owner = owner;
        Number = Begin();
    }

    public Reactor Reactor { get; private set; }

    /// <summary>The descriptor, which is negative if the socket is closed.</summary>
    public sealed override int Descriptor => _descriptor;

    public LinuxConnection Owner { get; }

    public OpenSslSession? Tls { get; set; }

    /// <summary>False if there was no data at the last read, and no event has come since.</summary>
    public bool IsReadable => HasArrivals || Tls is { IsReadable: true };

    /// <summary>Like <see cref="IsReadable"/>, but without what TLS has already taken from the socket.</summary>
    public bool HasArrivals { get; protected set; }

    /// <summary>True if <see cref="Receive"/> may be called now, without waiting for an event. False if such a call could return data out of order.</summary>
    public virtual bool MayReceiveNow => true;

    public bool HasReadEnd => Tls?.HasReadEnd ?? HasReadFin;

    /// <summary>The number of octets that count as sent, but still wait for room in the kernel.</summary>
    public int UnsentOctets => Kept?.Unsent.Length ?? 0;

    /// <summary>The size of the buffers with octets that wait at the socket or in its TLS session.</summary>
    public int KeptCapacity => (Kept is { } kept ? kept.Early.Capacity + kept.Unsent.Capacity : 0) + (Tls?.KeptCapacity ?? 0);

    /// <summary>True if TLS records wait for room. A writer waits for them, so that a slow peer need not take them within the time limit for closing.</summary>
    public bool HasUnsentRecords => Tls is not null && UnsentOctets > 0;

    /// <summary>With TLS: the error (-errno) by which records may have stayed unsent. Otherwise 0.</summary>
    public int Failure => Tls is null ? 0 : IsClosed ? -Errno.ConnectionAborted : -Error;

    /// <summary>True if the kernel has reported an error or a hang-up.</summary>
    public bool SawBreak { get; protected set; }

    /// <summary>True if this side has closed the socket.</summary>
    public bool IsClosed => Descriptor < 0;

    public IReadinessWaiter? ReadWaiter { get; protected set; }

    public IReadinessWaiter? WriteWaiter { get; protected set; }

    /// <summary>True if octets were received before TLS began.</summary>
    public bool HasEarlyOctets => Kept is { Early.IsEmpty: false };

    /// <summary>True if the kernel has reported the end of incoming data: the peer has ended its sending direction, or the connection is broken.</summary>
    public bool IsEndReported => _sawPeerEnd || SawBreak;

    protected ulong Number { get; private set; }

    protected bool HasReadFin { get; set; }

    /// <summary>An errno that came when no caller could be told, or 0. The next read or send reports it.</summary>
    protected int Error { get; set; }

    protected KeptOctets? Kept { get; set; }

    /// <summary>Notifies a waiter once, as soon as a read could find data.</summary>
    /// <param name="most">The maximum number of octets that may be received in advance, before the read asks for them.</param>
    public void WaitToRead(IReadinessWaiter waiter, int most)
    {
        ReadWaiter = waiter;
        AwaitArrivals(Tls is null || most == 0 ? most : RingBuffers.Size);
    }

    /// <summary>Notifies a waiter once, as soon as a write could find room.</summary>
    public void WaitToWrite(IReadinessWaiter waiter)
    {
        WriteWaiter = waiter;
        AwaitRoom();
    }

    public void StopWaiting(IReadinessWaiter waiter)
    {
        ReadWaiter = ReadWaiter == waiter ? null : ReadWaiter;
        WriteWaiter = WriteWaiter == waiter ? null : WriteWaiter;
    }

    /// <summary>Makes the socket tell its owner if the peer goes away while no read is waiting.</summary>
    public virtual void WatchPeer()
    {
    }

    public override void OnEvents(uint events)
    {
        HasArrivals |= (events & (EpollEvents.In | EpollEvents.PeerHangUp | Broken)) != 0;
        SawBreak |= (events & Broken) != 0;
        if ((events & (EpollEvents.PeerHangUp | Broken)) != 0)
        {
            OnPeerEnd(events);
        }

        if (IsReadable)
        {
            NotifyReader();
        }

        if ((events & (EpollEvents.Out | Broken)) != 0)
        {
            OnRoom(events);
        }
    }

    /// <summary>
    /// Returns the number of octets received, or 0 if the peer has ended its sending direction. Returns <see cref="WouldBlock"/> if there is no data. Other
    /// negative numbers are errors (-errno).
    /// </summary>
    public int Receive(Span<byte> target) => Tls?.Read(target) ?? ReceiveClear(target);

    /// <summary>
    /// Returns the number of octets sent, which may be smaller than the number given. Returns <see cref="WouldBlock"/> if there is no room. Other negative
    /// numbers are errors (-errno).
    /// </summary>
    /// <param name="isEndNext">True if the sending direction ends after these octets. The system may hold these octets back and send them together
    /// with the end.</param>
    public int Send(ReadOnlySpan<byte> octets, bool isEndNext = false)
    {
        var sent = UnsentOctets > 0 ? WouldBlock : Tls?.Write(octets, isEndNext) ?? SendClear(octets, isEndNext);
        if (Tls is { WriteNeedsInput: true } && !IsClosed)
        {
            AwaitArrivals(RingBuffers.Size);
        }

        return sent;
    }

    /// <summary>Sends TLS records, which cannot be taken back. What finds no room is kept, and sent when there is room. Returns 0 or -errno.</summary>
    public int SendRecords(ReadOnlySpan<byte> records, bool isEndNext)
    {
        var sent = UnsentOctets > 0 ? 0 : SendClear(records, isEndNext);
        if (sent is < 0 and not WouldBlock)
        {
            return sent;
        }

        SendLater(records[Math.Max(sent, 0)..]);
        return 0;
    }

    /// <summary>Moves octets from this socket to a pipe within the kernel. Returns the same values as <see cref="Receive"/>.</summary>
    public virtual int SpliceTo(int pipe, int limit)
    {
        var moved = Result(Libc.Splice(Descriptor, null, pipe, null, limit, Libc.SpliceMove | Libc.SpliceNonBlocking));
        HasReadFin |= moved == 0;
        _isAnswerDue &= moved <= 0;
        return moved;
    }

    /// <summary>Moves octets from a pipe to this socket within the kernel. Returns the same values as <see cref="Send"/>.</summary>
    /// <param name="hasMore">True if more octets follow at once, for which the system may hold these back.</param>
    public virtual int SpliceFrom(int pipe, int limit, bool hasMore)
    {
        AvoidDelay();
        return Result(Libc.Splice(pipe, null, Descriptor, null, limit, Libc.SpliceMove | Libc.SpliceNonBlocking | (hasMore ? Libc.SpliceMore : 0)));
    }

    /// <summary>Makes the next read wait for an event, because the last read found nothing.</summary>
    public void Drained() => HasArrivals = false;

    /// <summary>
    /// Returns true if the kernel has taken all data that Send has accepted. While the result is false, the sending direction must not end, because the peer
    /// would get only a part of the data. Use <see cref="WaitToWrite"/> before you try again.
    /// </summary>
    public virtual bool HasSentAll() => UnsentOctets == 0;

    /// <summary>
    /// Closes the socket. If <paramref name="isReset"/> is true, the peer sees a reset. Waiters are notified and find the socket closed. Calling this method
    /// again does no harm.
    /// </summary>
    public void Close(bool isReset)
    {
        if (IsClosed)
        {
            return;
        }

        var descriptor = Descriptor;
        if (isReset)
        {
            SocketOptions.ResetAtClose(descriptor);
        }

        Tls?.Dispose();
        Kept?.Early.Clear(Reactor.Buffers);
        Kept?.Unsent.Clear(Reactor.Buffers);
        _descriptor = -1;
        End(descriptor);
        var (reader, writer) = (ReadWaiter, WriteWaiter);
        (ReadWaiter, WriteWaiter) = (null, null);
        reader?.OnReady();
        writer?.OnReady();
    }

    /// <summary>Removes the socket from its reactor. The next call must be <see cref="Attach"/>, on another reactor's thread.</summary>
    public virtual void Detach() => Reactor.Detach(Descriptor, Number);

    /// <summary>Adds the socket to another reactor, on that reactor's thread.</summary>
    public virtual void Attach(Reactor reactor)
    {
        Reactor = reactor;
        Number = Begin();
    }

    /// <summary>Aborts the connection, because its reactor ends.</summary>
    public void Dispose() => Owner.Abort();

    /// <summary>Returns the exception for a negative result of Receive or Send. The exceptions are the same on every transport.</summary>
    public Exception ErrorOf(int result) => IsClosed ? ChannelErrors.Aborted() : ChannelErrors.Reset(Errno.ToException(-result));

    /// <summary>Reads and clears the socket's pending error.</summary>
    public int TakeError() => Error != 0 ? Error : SocketOptions.TakeError(Descriptor);

    /// <summary>Turns on TCP keep-alive, so that a dead peer is noticed even if nothing is sent.</summary>
    public void KeepAlive()
    {
        if (!_isKeptAlive && !IsClosed)
        {
            _isKeptAlive = true;
            SocketOptions.KeepAlive(Descriptor);
        }
    }

    /// <summary>Adds the socket to the reactor. Returns the number by which the reactor finds it.</summary>
    protected virtual ulong Begin() => Reactor.Add(this);

    protected virtual void End(int descriptor) => Reactor.Close(descriptor, Number);

    /// <summary>Called when the kernel reports that the peer has ended its sending direction. Data that the peer sent earlier may still arrive.</summary>
    /// <param name="events">The changes, as EPOLL* bits.</param>
    protected void OnPeerEnd(uint events)
    {
        SawBreak |= (events & Broken) != 0;
        if (!_sawPeerEnd)
        {
            _sawPeerEnd = true;
            if (ReadWaiter is null)
            {
                // No read is waiting that could notice the end, so the owner is told directly.
                Owner.OnPeerGone();
            }
        }
    }

    protected void NotifyReader()
    {
        if (ReadWaiter is { } reader)
        {
            ReadWaiter = null;
            reader.OnReady();
        }

        if (Tls is { WriteNeedsInput: true })
        {
            NotifyWriter();
        }
    }

    /// <summary>Called when a write could find room again.</summary>
    /// <param name="events">The changes, as EPOLL* bits.</param>
    protected void OnRoom(uint events)
    {
        SawBreak |= (events & Broken) != 0;
        if (UnsentOctets > 0 && SendNow(Kept!.Unsent.Span, isEndNext: false) is not WouldBlock and var sent)
        {
            Error = sent < 0 ? -sent : Error;
            Kept.Unsent.Remove(sent < 0 ? UnsentOctets : sent, Reactor.Buffers);
        }

        if (UnsentOctets > 0)
        {
            AwaitRoom();
        }
        else
        {
            NotifyWriter();
        }
    }

    protected void SendLater(ReadOnlySpan<byte> octets)
    {
        if (!octets.IsEmpty && !IsClosed)
        {
            (Kept ??= new()).Unsent.Add(octets, Reactor.Buffers);
            AwaitRoom();
        }
    }

    // epoll reports data and room without being asked.
    protected virtual void AwaitArrivals(int most)
    {
    }

    protected virtual void AwaitRoom()
    {
    }

    /// <summary>Records that the peer has answered. Earlier data is then acknowledged, so Nagle's algorithm will not delay the next write.</summary>
    protected void OnAnswer() => _isAnswerDue = false;

    // Called before each write. Nagle's algorithm (RFC 9293 3.7.4) delays data only while earlier data is unacknowledged. In a dialogue each side waits for the
    // other's answer, so most sockets never have to turn the algorithm off. That saves a system call for each login.
    protected void AvoidDelay()
    {
        if (_isAnswerDue && !_isNoDelay)
        {
            _isNoDelay = true;
            SocketOptions.NoDelay(Descriptor);
        }

        _isAnswerDue = true;
    }

    private void NotifyWriter()
    {
        if (WriteWaiter is { } writer)
        {
            WriteWaiter = null;
            writer.OnReady();
        }
    }

    private static int Result(nint returned) => returned >= 0 ? (int)returned : -Marshal.GetLastPInvokeError();

    protected virtual int SendClear(ReadOnlySpan<byte> octets, bool isEndNext) => Error != 0 ? -Error : SendNow(octets, isEndNext);

    private int SendNow(ReadOnlySpan<byte> octets, bool isEndNext)
    {
        if (!isEndNext)
        {
            AvoidDelay();
        }

        fixed (byte* start = octets)
        {
            return Result(Libc.Send(Descriptor, start, octets.Length, isEndNext ? Libc.NoSignal | Libc.More : Libc.NoSignal));
        }
    }

    /// <summary>Like <see cref="Receive"/>, but does not decrypt.</summary>
    public virtual int ReceiveClear(Span<byte> target)
    {
        int received;
        fixed (byte* start = target)
        {
            received = Result(Libc.Receive(Descriptor, start, target.Length, 0));
        }

        // A read that does not fill the buffer has emptied the socket (epoll(7)), and later data causes a new event. But after epoll has reported that
        // the peer closed the connection, no event follows. HasArrivals must then stay true, or the next read would wait forever.
        if (received == WouldBlock || (received > 0 && received < target.Length && !IsEndReported))
        {
            HasArrivals = false;
        }

        // No more data can come if the kernel has already reported the end and this read did not fill the buffer. Recording the end now saves a system call.
        HasReadFin |= target.Length > 0 && (received == 0 || (received > 0 && received < target.Length && IsEndReported && !SawBreak));
        _isAnswerDue &= received <= 0;
        return received;
    }
}
