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

    public OpenSslSession? Tls
    {
        get;
        set
        {
            field = value;
            // OpenSSL may send several records before the peer answers, so Nagle's algorithm must not delay them.
            _isAnswerDue = true;
        }
    }

    /// <summary>False if there was no data at the last read, and no event has come since.</summary>
    public bool IsReadable { get; protected set; }

    /// <summary>True if <see cref="Receive"/> may be called now, without waiting for an event. False if such a call could return data out of order.</summary>
    public virtual bool MayReceiveNow => true;

    public bool IsWritable { get; private set; }

    public bool HasReadEnd { get; protected set; }

    /// <summary>True if the kernel has reported an error or a hang-up.</summary>
    public bool SawBreak { get; protected set; }

    /// <summary>True if this side has closed the socket.</summary>
    public bool IsClosed => Descriptor < 0;

    public IReadinessWaiter? ReadWaiter { get; protected set; }

    public IReadinessWaiter? WriteWaiter { get; protected set; }

    /// <summary>True if octets were received before TLS began.</summary>
    public virtual bool HasEarlyOctets => false;

    // True if the kernel has reported the end of incoming data: the peer has ended its sending direction, or the connection is broken.
    private bool IsEndReported => _sawPeerEnd || SawBreak;

    protected ulong Number { get; private set; }

    /// <summary>Notifies a waiter once, as soon as a read could find data.</summary>
    /// <param name="most">The maximum number of octets that may be received in advance, before the read asks for them.</param>
    public virtual void WaitToRead(IReadinessWaiter waiter, int most) => ReadWaiter = waiter;

    /// <summary>Notifies a waiter once, as soon as a write could find room.</summary>
    public virtual void WaitToWrite(IReadinessWaiter waiter) => WriteWaiter = waiter;

    public void StopWaiting(IReadinessWaiter waiter)
    {
        ReadWaiter = ReadWaiter == waiter ? null : ReadWaiter;
        WriteWaiter = WriteWaiter == waiter ? null : WriteWaiter;
    }

    /// <summary>Called when TLS begins. OpenSSL reads the descriptor itself, so the kernel must then report every change of the socket's state.</summary>
    public virtual void StartWatching()
    {
    }

    /// <summary>Makes the socket tell its owner if the peer goes away while no read is waiting.</summary>
    public virtual void WatchPeer()
    {
    }

    public override void OnEvents(uint events)
    {
        var isForTls = Tls is not null;
        // With TLS, every event counts for both directions. TLS may have to write before it can read, or read before it can write.
        IsReadable |= isForTls || (events & (EpollEvents.In | EpollEvents.PeerHangUp | Broken)) != 0;
        IsWritable |= isForTls || (events & (EpollEvents.Out | Broken)) != 0;
        SawBreak |= (events & Broken) != 0;
        if ((events & (EpollEvents.PeerHangUp | Broken)) != 0)
        {
            OnPeerEnd(events);
        }

        if (IsReadable)
        {
            NotifyReader();
        }

        if (IsWritable)
        {
            NotifyWriter();
        }
    }

    /// <summary>
    /// Returns the number of octets received, or 0 if the peer has ended its sending direction. Returns <see cref="WouldBlock"/> if there is no data. Other
    /// negative numbers are errors (-errno).
    /// </summary>
    public int Receive(Span<byte> target) => Tls is null ? ReceiveClear(target) : ReceiveTls(target);

    /// <summary>
    /// Returns the number of octets sent, which may be smaller than the number given. Returns <see cref="WouldBlock"/> if there is no room. Other negative
    /// numbers are errors (-errno).
    /// </summary>
    /// <param name="isEndNext">True if the sending direction ends after these octets. Without TLS, the system may hold these octets back and send them together
    /// with the end.</param>
    public int Send(ReadOnlySpan<byte> octets, bool isEndNext = false)
    {
        AvoidDelay();
        var sent = Tls is null ? SendClear(octets, isEndNext) : Tls.Write(octets);

        // If only a part was written, the socket's buffer is full. When there is room again, the kernel reports it.
        IsWritable = sent >= 0 ? Tls is not null || sent == octets.Length : sent != WouldBlock && IsWritable;
        return sent;
    }

    /// <summary>Moves octets from this socket to a pipe within the kernel. Returns the same values as <see cref="Receive"/>.</summary>
    public virtual int SpliceTo(int pipe, int limit)
    {
        var moved = Result(Libc.Splice(Descriptor, null, pipe, null, limit, Libc.SpliceMove | Libc.SpliceNonBlocking));
        HasReadEnd |= moved == 0;
        _isAnswerDue &= moved <= 0;
        return moved;
    }

    /// <summary>Moves octets from a pipe to this socket within the kernel. Returns the same values as <see cref="Send"/>.</summary>
    public virtual int SpliceFrom(int pipe, int limit)
    {
        AvoidDelay();
        var moved = Result(Libc.Splice(pipe, null, Descriptor, null, limit, Libc.SpliceMove | Libc.SpliceNonBlocking));
        if (moved == WouldBlock)
        {
            IsWritable = false;
        }

        return moved;
    }

    /// <summary>Makes the next read try the socket immediately, because there may be data that no event reports.</summary>
    public void ExpectData() => IsReadable = true;

    /// <summary>Makes the next read wait for an event, because the last read found nothing.</summary>
    public void Drained() => IsReadable = false;

    /// <summary>
    /// Returns true if the kernel has taken all data that Send has accepted. While the result is false, the sending direction must not end, because the peer
    /// would get only a part of the data. Use <see cref="WaitToWrite"/> before you try again.
    /// </summary>
    public virtual bool HasSentAll() => true;

    /// <summary>
    /// Must be called before <see cref="ShutdownSend"/>: checks that all data has left, and with TLS sends a close_notify. Returns 0 if ShutdownSend can
    /// follow. Returns <see cref="WouldBlock"/> if the waiter must call this method again when it is notified. Other negative numbers are errors (-errno).
    /// </summary>
    public int FinishSending(IReadinessWaiter waiter)
    {
        var result = HasSentAll() ? Tls?.Shutdown() ?? 0 : WouldBlock;
        if (result == WouldBlock)
        {
            WaitToWrite(waiter);
        }

        return result;
    }

    /// <summary>Ends the sending direction of the socket without a close_notify.</summary>
    public void ShutdownSend()
    {
        if (!IsClosed)
        {
            // A shutdown fails only if the peer is gone, and the sending direction has then ended anyway.
            _ = Libc.Shutdown(Descriptor, Libc.ShutdownWrite);
        }
    }

    /// <summary>
    /// Discards received data that was not read. Closing a socket with unread data causes a reset. A reset could make the peer lose the last octets sent to it.
    /// </summary>
    public void DiscardReceived()
    {
        var scrap = Reactor.Shared;
        fixed (byte* start = scrap)
        {
            for (var left = ClosingLimits.DiscardedOctets; left > 0 && !HasReadEnd && !IsClosed; left -= scrap.Length)
            {
                if (Libc.Receive(Descriptor, start, scrap.Length, 0) <= 0)
                {
                    return;
                }
            }
        }
    }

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
            // The fields of struct linger are l_onoff and l_linger (seconds). With 0 seconds, close() sends a reset (RST).
            var linger = stackalloc int[] { 1, 0 };
            _ = Libc.SetOption(descriptor, Libc.SolSocket, Libc.Linger, linger, 2 * sizeof(int));
        }

        Tls?.Dispose();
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

    /// <summary>Returns the local address, or null if the system cannot tell it.</summary>
    public IPEndPoint? ReadLocalEndPoint()
    {
        var address = stackalloc byte[SocketAddressCodec.MaxLength];
        var length = SocketAddressCodec.MaxLength;
        return Libc.SocketName(Descriptor, address, &length) == 0 ? SocketAddressCodec.Read(new ReadOnlySpan<byte>(address, length)) : null;
    }

    /// <summary>Aborts the connection, because its reactor ends.</summary>
    public void Dispose() => Owner.Abort();

    /// <summary>Returns the exception for a negative result of Receive or Send. The exceptions are the same on every transport.</summary>
    public Exception ErrorOf(int result) => IsClosed ? ChannelErrors.Aborted() : ChannelErrors.Reset(Errno.ToException(-result));

    /// <summary>Reads and clears the socket's pending error.</summary>
    public virtual int TakeError()
    {
        var error = 0;
        var length = sizeof(int);
        return Libc.GetOption(Descriptor, Libc.SolSocket, Libc.SocketErrorOption, &error, &length) == 0 ? error : Marshal.GetLastPInvokeError();
    }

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
    }

    /// <summary>Called when a write could find room again.</summary>
    /// <param name="events">The changes, as EPOLL* bits.</param>
    protected void OnRoom(uint events)
    {
        IsWritable = true;
        SawBreak |= (events & Broken) != 0;
        NotifyWriter();
    }

    /// <summary>Records that the peer has answered. Earlier data is then acknowledged, so Nagle's algorithm will not delay the next write.</summary>
    protected void OnAnswer() => _isAnswerDue = false;

    // Called before each write. Nagle's algorithm (RFC 9293 3.7.4) delays data only while earlier data is unacknowledged. In a dialogue each side waits for the
    // other's answer, so most sockets never have to turn the algorithm off. That saves a system call for each login.
    private void AvoidDelay()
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

    protected virtual int SendClear(ReadOnlySpan<byte> octets, bool isEndNext)
    {
        fixed (byte* start = octets)
        {
            return Result(Libc.Send(Descriptor, start, octets.Length, isEndNext ? Libc.NoSignal | Libc.More : Libc.NoSignal));
        }
    }

    protected virtual int ReceiveClear(Span<byte> target)
    {
        int received;
        fixed (byte* start = target)
        {
            received = Result(Libc.Receive(Descriptor, start, target.Length, 0));
        }

        // A read that does not fill the buffer has emptied the socket (epoll(7)), and later data causes a new event. But after epoll has reported that
        // the peer closed the connection, no event follows. IsReadable must then stay true, or the next read would wait forever.
        if (received == WouldBlock || (received > 0 && received < target.Length && !IsEndReported))
        {
            IsReadable = false;
        }

        // No more data can come if the kernel has already reported the end and this read did not fill the buffer. Recording the end now saves a system call.
        HasReadEnd |= target.Length > 0 && (received == 0 || (received > 0 && received < target.Length && IsEndReported && !SawBreak));
        _isAnswerDue &= received <= 0;
        return received;
    }

    private int ReceiveTls(Span<byte> target)
    {
        var received = Tls!.Read(target);
        IsReadable = received != WouldBlock;
        HasReadEnd |= received == 0;
        return received;
    }
}
