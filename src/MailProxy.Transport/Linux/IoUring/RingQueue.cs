namespace MailProxy.Transport.Linux.IoUring;

/// <summary>
/// The io_uring(7) queue of a reactor (a thread that serves connections). One system call both submits requests and waits for events. An event already contains
/// the received data. So a login needs only a third as many system calls as with epoll. This matters on kernels with page table isolation: there, each system
/// call costs a microsecond and slows down the memory accesses that follow.
/// </summary>
internal sealed unsafe class RingQueue(Reactor reactor) : KernelQueue
{
    // The lower 24 bits of a completion's user data identify its target, for example a socket. Bits 24 to 31 are the kind of wait. 24 bits are enough, because
    // no reactor has 16 million targets.
    private const int WaitShift = 24;
    private const ulong WaitBits = 0xFFUL << WaitShift;

    // User data values for completions that belong to no target. Ignored marks a completion that has no effect. Cancellation marks the result of a
    // cancellation.
    private const ulong Ignored = ulong.MaxValue;
    private const ulong Cancellation = Ignored - 1;

    // The maximum number of attempts in a loop that passes the submissions to the kernel. Normally the kernel takes them all at the first attempt.
    private const int MaxTries = 1000;

    // Data of up to this many octets is copied, and sent with the next submission. This saves a system call. For larger data, the copy would take longer than
    // that call.
    private const int MaxSend = 4 * 1024;

    // Newer kernels bring only 20 completions in one call, and keep the others in order. After such a batch, the round fetches more, up to as many as with
    // epoll. Otherwise an open session would wait for the queued work of a whole round for every 20 events before its own.
    private const int FullBatch = 16;
    private const int MaxPerRound = 256;

    private readonly Ring _ring = new();
    private readonly RingOutbox _outbox = new();

    // The latest send, until the next system call.
    private RingSubmission* _openSend;

    /// <summary>Creates the queue. Returns null if io_uring is not available; <see cref="Probe"/> then says why.</summary>
    public static RingQueue? TryCreate(Reactor reactor)
    {
        try
        {
            return new RingQueue(reactor);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Returns a sentence for the operator that says why io_uring is not available, or null if it is available.</summary>
    public static string? Probe()
    {
        try
        {
            new Ring().Dispose();
            return null;
        }
        catch (SocketException)
        {
            return Explain(Marshal.GetLastPInvokeError());
        }
    }

    public static string Explain(int errno) => errno is Errno.NotPermitted or Errno.AccessDenied
        ? "io_uring is forbidden (sysctl kernel.io_uring_disabled, or the seccomp policy of a container)."
        : $"MailProxy needs the io_uring features of Linux 6.1 (errno {errno}).";

    /// <summary>Counts the system calls after which the kernel had taken all submissions from the ring.</summary>
    public int SubmitCount { get; private set; }

    public override void Begin() => _ring.Enable();

    public override void Watch(int descriptor, ulong number)
    {
        ref var submission = ref Next(IoUringCalls.PollAdd, descriptor, Key(number, RingWait.Changes));
        (submission.Length, submission.Events) = (IoUringCalls.PollMulti, EpollEvents.AnyChange);
    }

    /// <summary>Asks the kernel to read the next data that arrives on a socket.</summary>
    /// <param name="most">The maximum number of octets. Data beyond this number stays in the socket.</param>
    public void RequestOctets(int descriptor, ulong number, int most)
    {
        if (reactor.HasEnded)
        {
            return;
        }

        ref var submission = ref Next(IoUringCalls.Receive, descriptor, Key(number, RingWait.Octets));
        (submission.Flags, submission.BufferGroup) = (IoUringCalls.SelectBuffer, RingBuffers.Group);
        submission.Length = (uint)Math.Min(most, RingBuffers.Size);
        submission.Priority = IoUringCalls.PollFirst;
    }

    /// <summary>
    /// Requests an event, which is reported once. There is one exception: <see cref="RingWait.Writable"/> is reported each time the socket has room again.
    /// </summary>
    public void RequestEvent(int descriptor, ulong number, RingWait wait)
    {
        if (reactor.HasEnded)
        {
            return;
        }

        ref var submission = ref Next(IoUringCalls.PollAdd, descriptor, Key(number, wait));
        switch (wait)
        {
            case RingWait.Readable:
                submission.Events = EpollEvents.In | EpollEvents.PeerHangUp;
                break;
            case RingWait.Writable:
                // With PollMulti, the request stays active after an event. Without it, the request would end as soon as the peer stops sending, even if the
                // socket has no room yet. The reactor would then repeat the request again and again until there is room.
                (submission.Events, submission.Length) = (EpollEvents.Out, IoUringCalls.PollMulti);
                break;
            default:
                submission.Events = EpollEvents.PeerHangUp;
                break;
        }
    }

    /// <summary>Connects a socket. The result is reported as <see cref="RingWait.Connected"/>.</summary>
    public void Connect(int descriptor, ulong number, ReadOnlySpan<byte> address)
    {
        if (_ring.IsFull || _outbox.Room < address.Length)
        {
            SubmitAll();
        }

        ref var submission = ref Next(IoUringCalls.Connect, descriptor, Key(number, RingWait.Connected));
        (submission.Address, submission.AddressLength) = ((ulong)_outbox.Keep(address), (ulong)address.Length);
    }

    /// <summary>
    /// Sends a small piece of data with the next submission. Each socket may send only one piece at a time. If the kernel cannot send the whole piece, the
    /// <see cref="RingSocket"/> gets the rest back before any other event. Returns false if the piece is too large or there is no room.
    /// </summary>
    public bool TrySend(int descriptor, ulong number, ReadOnlySpan<byte> octets)
    {
        if (octets.Length > MaxSend || reactor.HasEnded || octets.Length > _outbox.Room || _ring.IsFull)
        {
            return false;
        }

        ref var submission = ref Next(IoUringCalls.Send, descriptor, Key(number, RingWait.Sent));
        submission.Flags = IoUringCalls.SkipSuccess;
        (submission.Address, submission.Length) = ((ulong)_outbox.Keep(octets, number), (uint)octets.Length);

        // With these flags the send completes at once, and succeeds only if everything is sent.
        submission.Events = Libc.NoSignal | Libc.DontWait | Libc.WaitForAll;
        _openSend = (RingSubmission*)Unsafe.AsPointer(ref submission);
        return true;
    }

    /// <summary>Adds data to the latest send, if that is this socket's. A TLS ticket and the greeting then share a segment.</summary>
    public bool TryAppend(ulong number, ReadOnlySpan<byte> octets)
    {
        if (_openSend is null || _openSend->Length + octets.Length > MaxSend || !_outbox.TryAppend(octets, number))
        {
            return false;
        }

        _openSend->Length += (uint)octets.Length;
        return true;
    }

    public void SubmitAll()
    {
        var before = SubmitCount;
        for (var tries = 0; before == SubmitCount && !reactor.HasEnded; tries++)
        {
            if (tries == MaxTries)
            {
                throw new InvalidOperationException($"The kernel takes no more submissions (errno {Marshal.GetLastPInvokeError()}).");
            }

            Enter(0);
        }
    }

    /// <summary>Cancels a request. A completion of the request may still arrive.</summary>
    public void Cancel(ulong number, RingWait wait)
    {
        if (!reactor.HasEnded)
        {
            ref var submission = ref Next(IoUringCalls.AsyncCancel, -1, Ignored);
            (submission.Address, submission.Flags) = (Key(number, wait), IoUringCalls.SkipSuccess);
        }
    }

    /// <summary>
    /// Cancels a request and waits until it has ended. If the request completed before the kernel could cancel it, <paramref name="target"/> gets the result.
    /// </summary>
    public void CancelAndWait(EventTarget? target, ulong number, RingWait wait)
    {
        var key = Key(number, wait);
        Next(IoUringCalls.AsyncCancel, -1, Cancellation).Address = key;
        RingCompletion? found = null;
        int? result = null;
        uint seen = 0;

        // The kernel cancels a socket's request at once, so one round of this loop is normally enough. If the kernel does not know the request, the request has
        // already completed.
        for (var tries = 0; result is null || (found is null && result != -Errno.NoSuchEntry); tries++)
        {
            if (tries == MaxTries)
            {
                throw new InvalidOperationException("The kernel does not confirm that a request was cancelled.");
            }

            Enter(seen + 1);
            for (var count = _ring.CompletionCount; seen < count; seen++)
            {
                ref var completion = ref _ring.Peek(seen);
                if (completion.UserData == Cancellation)
                {
                    result = completion.Result;
                }
                else if (completion.UserData == key && (completion.Flags & IoUringCalls.StaysActive) == 0)
                {
                    found = completion;
                }
                else
                {
                    continue;
                }

                completion = new RingCompletion(Ignored, 0, 0);
            }
        }

        if (found is { } last)
        {
            Complete(target, wait, last);
        }
    }

    public override void Unwatch(int descriptor, ulong number) => CancelAndWait(null, number, RingWait.Changes);

    public override void Close(int descriptor, ulong number)
    {
        if (reactor.HasEnded)
        {
            _ = Libc.Close(descriptor);
        }
        else
        {
            Next(IoUringCalls.Close, descriptor, Ignored).Flags = IoUringCalls.SkipSuccess;
        }
    }

    public override void Wait(bool mayBlock)
    {
        Enter(mayBlock ? 1u : 0);
        reactor.OnAwake();
        var batch = DispatchAll();
        for (var total = batch; batch >= FullBatch && total < MaxPerRound; total += batch)
        {
            Enter(0);
            batch = DispatchAll();
        }
    }

    public override void Dispose()
    {
        // This loop submits the last requests, which send data and close sockets.
        for (var tries = 0; !_ring.HasTakenAll && tries < MaxTries; tries++)
        {
            Enter(0);
        }

        _ring.Dispose();
        _outbox.Dispose();
    }

    private ref RingSubmission Next(byte operation, int descriptor, ulong userData)
    {
        if (_ring.IsFull)
        {
            SubmitAll();
        }

        return ref _ring.Next(operation, descriptor, userData);
    }

    // Submits all requests. If no completion has arrived yet, waits for the given number of completions.
    private void Enter(uint completions)
    {
        var seen = _ring.CompletionCount;
        _openSend = null;
        _ring.Enter(completions);
        if (!_outbox.IsEmpty)
        {
            ReportUnsent(seen);
        }

        // The outbox holds the data of the submissions, so it must not be cleared before the kernel has taken them all. If the kernel is short of memory, it
        // takes some of them only at the next call.
        if (_ring.HasTakenAll)
        {
            SubmitCount++;
            _outbox.Clear();
        }
    }

    // Hands the data that the kernel could not send back to its socket. This must happen before any other completion is reported. Such a completion may make
    // the socket send new data, which must not overtake the unsent data.
    private void ReportUnsent(uint seen)
    {
        for (var count = _ring.CompletionCount; seen < count; seen++)
        {
            ref var completion = ref _ring.Peek(seen);
            if (completion.UserData < Cancellation && WaitOf(completion) == RingWait.Sent)
            {
                var number = NumberOf(completion);
                reactor.Notify(reactor.Find(number), RingWait.Sent, completion, _outbox.RestOf(number, Math.Max(completion.Result, 0)));
                completion = new RingCompletion(Ignored, 0, 0);
            }
        }
    }

    private static ulong NumberOf(in RingCompletion completion) => completion.UserData & ~WaitBits;

    private static RingWait WaitOf(in RingCompletion completion) => (RingWait)(completion.UserData >> WaitShift);

    private static ulong Key(ulong number, RingWait wait) => number | ((ulong)wait << WaitShift);

    // Returns the number of completions.
    private uint DispatchAll()
    {
        var count = _ring.CompletionCount;
        for (var left = count; left > 0; left--)
        {
            var completion = _ring.Take();
            if (completion.UserData < Cancellation)
            {
                Dispatch(completion);
            }
        }

        return count;
    }

    private void Dispatch(RingCompletion completion)
    {
        var (number, wait) = (NumberOf(completion), WaitOf(completion));
        if (wait != RingWait.Changes)
        {
            Complete(reactor.Find(number), wait, completion);
            return;
        }

        if (completion.Result > 0)
        {
            reactor.Notify(number, (uint)completion.Result);
        }

        if ((completion.Flags & IoUringCalls.StaysActive) == 0 && completion.Result >= 0 && reactor.DescriptorOf(number) is { } descriptor)
        {
            // The kernel had no room for a completion and ended the request, so the request is made again.
            Watch(descriptor, number);
        }
    }

    private void Complete(EventTarget? target, RingWait wait, in RingCompletion completion)
    {
        if ((completion.Flags & IoUringCalls.HasBuffer) == 0)
        {
            reactor.Notify(target, wait, completion, default);
            return;
        }

        var buffer = (ushort)(completion.Flags >> IoUringCalls.BufferShift);
        reactor.Notify(target, wait, completion, new ReadOnlySpan<byte>(_ring.Buffers[buffer], Math.Max(completion.Result, 0)));
        _ring.Buffers.Return(buffer);
    }
}
