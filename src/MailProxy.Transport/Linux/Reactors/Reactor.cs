using MailProxy.Transport.Linux.Splice;

namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// A thread that serves many connections. The thread gets events from io_uring if that is available, otherwise from epoll. The reactor owns every descriptor
/// that it watches. Only the reactor's thread makes system calls for its descriptors; other threads use <see cref="Post"/>.
/// </summary>
internal sealed unsafe class Reactor : IDisposable
{
    // The maximum number of posted callbacks that run before the sockets are served again.
    private const int MaxPostedPerTurn = 1024;

    // When the reactor stops, it closes its connections in at most this many rounds. One round is not always enough, because callbacks can open new
    // connections.
    private const int MaxSweeps = 100;

    /// <summary>The size of the shared buffer in octets, which is enough for eight TLS records.</summary>
    public const int SharedSize = 128 * 1024;

    // The number of the eventfd that wakes the thread. No connection ever gets this number.
    private const ulong WakeNumber = 0xFFFF_FFFF_00FF_FFFF;

    [ThreadStatic]
    private static Reactor? _current;

    private readonly KernelQueue _queue;
    private readonly SafeDescriptor _wake = SafeDescriptor.Of(Libc.EventDescriptor(0, Libc.NonBlocking | Libc.CloseOnExec));
    private readonly ConcurrentQueue<WorkItem> _posted = new();
    private readonly HandleTable _slots = new();
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private int _isAsleep;
    private long _now;
    private int _nowOf = -1;
    private volatile bool _isStopping;
    private volatile bool _hasEnded;
    private volatile int _threadId;

    /// <param name="number">The number of the thread, which no other thread of this process has.</param>
    /// <param name="mayRing">True to use io_uring if the system allows it.</param>
    public Reactor(int number, TimeProvider time, ILogger logger, bool mayRing = true)
    {
        (Number, _logger) = (number, logger);
        Time = time;
        Joins = new JoinSweep(this, time);
        Buffers = new BufferPool(this);
        Context = new ReactorContext(this);
        Awaitable = new ThreadAwaitable((continuation, state) => Post(new SendOrPostCallback(continuation), state));
        Ring = mayRing ? RingQueue.TryCreate(this) : null;
        _queue = Ring ?? (KernelQueue)new EpollQueue(this);
        _thread = new Thread(Run) { IsBackground = true, Name = $"mail reactor {number}" };
        _thread.Start();
    }

    /// <summary>The reactor that runs on the current thread; null if none does.</summary>
    public static Reactor? Current => _current;

    public bool IsCurrent => _current == this;

    public int Number { get; }

    public TimeProvider Time { get; }

    /// <summary>
    /// The current timestamp. The system's clock is read only once for each round over the sockets. That is precise enough to tell how long a session has been
    /// idle.
    /// </summary>
    public long Now
    {
        get
        {
            if (_nowOf != Turn)
            {
                (_now, _nowOf) = (Time.GetTimestamp(), Turn);
            }

            return _now;
        }
    }

    /// <summary>
    /// The number of the current round over the sockets. A connection may do only a limited amount of work in one round, and then waits for the next round.
    /// </summary>
    public int Turn { get; private set; }

    /// <summary>True if the reactor's thread has ended, the descriptors are closed and the queue is gone.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>The queue if it is an io_uring; otherwise null.</summary>
    public RingQueue? Ring { get; }

    /// <summary>A buffer for use within a single call on this thread.</summary>
    public byte[] Shared { get; } = GC.AllocateUninitializedArray<byte>(SharedSize, pinned: true);

    public BufferPool Buffers { get; }

    public RecordBuffers Records { get; } = new();

    /// <summary>ClientHellos. Few in a round, because each needs a key exchange, during which the thread's other sessions wait.</summary>
    public RoundQueue Hellos => field ??= new(this, leastPerRound: 8);

    /// <summary>The clients' later messages, which cost tickets and the start of a session. They must not pile up behind the hellos.</summary>
    public RoundQueue LaterFlights => field ??= new(this, leastPerRound: 16);

    /// <summary>Sessions that are about to check a password.</summary>
    public RoundQueue Logins => field ??= new(this, leastPerRound: 32);

    /// <summary>The synchronization context that continues awaits on this thread.</summary>
    public SynchronizationContext Context { get; }

    /// <summary>Code that awaits this object continues on the reactor's thread.</summary>
    public ThreadAwaitable Awaitable { get; }

    /// <summary>Pipes within the kernel, for large transfers.</summary>
    public PipePool Pipes { get; } = new();

    public JoinSweep Joins { get; }

    /// <summary>The resources that this reactor uses at the moment. Any thread may read this property.</summary>
    public TransportUsage Usage => new(_slots.Count, Joins.Count, Pipes.Rented, Pipes.Kept, Buffers.Rented);

    /// <summary>The CPU time that this reactor's thread has used. Any thread may read this property.</summary>
    public TimeSpan BusyTime
    {
        get
        {
            // Linux builds the id of a thread's CPU clock from the inverted thread id, shifted left by 3 bits. The three low bits have the value 6, which means
            // "the time for which this one thread was scheduled".
            var time = stackalloc nint[2];
            return _threadId == 0 || _hasEnded || Libc.ClockTime((~_threadId << 3) | 6, time) != 0
                ? TimeSpan.Zero : TimeSpan.FromSeconds(time[0]) + TimeSpan.FromMicroseconds(time[1] / 1000);
        }
    }

    /// <summary>True if the thread still works on this <see cref="Turn"/>. Any thread may ask, and this one is not woken.</summary>
    public bool IsBusyWith(int turn) => Volatile.Read(ref _isAsleep) == 0 && Turn == turn;

    /// <summary>Runs a callback on this thread soon. Any thread may call this method.</summary>
    public void Post(SendOrPostCallback callback, object? state)
    {
        if (_hasEnded)
        {
            // The reactor's thread has ended, so remaining callbacks run on the thread pool.
            ThreadPool.UnsafeQueueUserWorkItem(item => item.Callback(item.State), new WorkItem(callback, state), preferLocal: false);
            return;
        }

        _posted.Enqueue(new WorkItem(callback, state));
        if (!IsCurrent)
        {
            Wake();
        }
    }

    /// <summary>Runs an action on this thread. The returned task completes or fails together with the action. Any thread may call this method.</summary>
    public Task RunAsync(Action action)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(
            _ =>
            {
                try
                {
                    action();
                    done.SetResult();
                }
                catch (Exception exception)
                {
                    done.SetException(exception);
                }
            },
            null);
        return done.Task;
    }

    /// <summary>Registers a target, which is then notified of each change of its descriptor. Returns the target's number.</summary>
    public ulong Add(EventTarget target)
    {
        var number = Register(target);
        try
        {
            _queue.Watch(target.Descriptor, number);
            return number;
        }
        catch
        {
            Remove(number);
            throw;
        }
    }

    /// <summary>
    /// Gives a target its number, but does not watch its descriptor yet. Throws <see cref="System.Net.Sockets.SocketException"/> if the reactor has ended.
    /// </summary>
    public ulong Register(EventTarget target) => _hasEnded ? throw Errno.ToException(Errno.ConnectionAborted) : _slots.Add(target);

    /// <summary>Removes a target. The caller closes the descriptor, which ends the target's events.</summary>
    public void Remove(ulong number) => _slots.Remove(number);

    /// <summary>Removes a target whose descriptor moves to another reactor.</summary>
    public void Detach(int descriptor, ulong number)
    {
        _slots.Remove(number);
        _queue.Unwatch(descriptor, number);
    }

    public void Close(int descriptor, ulong number)
    {
        _slots.Remove(number);
        _queue.Close(descriptor, number);
    }

    public EventTarget? Find(ulong number) => number == WakeNumber ? null : _slots.Find(number);

    public int? DescriptorOf(ulong number) => number == WakeNumber ? _wake.Value : _slots.Find(number)?.Descriptor;

    /// <summary>The queue calls this when it has stopped waiting. Until the next wait, posted callbacks need not wake the thread.</summary>
    public void OnAwake() => Volatile.Write(ref _isAsleep, 0);

    /// <summary>The queue calls this when something has changed on a target's descriptor.</summary>
    public void Notify(ulong number, uint events)
    {
        try
        {
            // Find returns null for the eventfd, which only wakes the thread. Each write to the eventfd is a new event, so its counter need not be read.
            Find(number)?.OnEvents(events);
        }
        catch (Exception exception)
        {
            LogFault(exception);
        }
    }

    /// <summary>The queue calls this when a target's request has completed.</summary>
    public void Notify(EventTarget? target, RingWait wait, in RingCompletion completion, ReadOnlySpan<byte> octets)
    {
        try
        {
            target?.OnCompletion(wait, completion, octets);
        }
        catch (Exception exception)
        {
            LogFault(exception);
        }
    }

    /// <summary>Ends the thread and aborts open connections.</summary>
    public void Dispose()
    {
        _isStopping = true;
        Wake();
        if (!IsCurrent)
        {
            _thread.Join();
        }
    }

    private void Wake()
    {
        // The system call that wakes the thread is needed only if the thread sleeps and nobody has woken it yet.
        if (Interlocked.Exchange(ref _isAsleep, 0) == 1)
        {
            try
            {
                var one = 1UL;
                Libc.Write(_wake, &one, sizeof(ulong));
            }
            catch (ObjectDisposedException)
            {
                // The reactor has ended, so there is no thread to wake.
            }
        }
    }

    private void Run()
    {
        _current = this;
        _threadId = Libc.ThreadId();

        // Sessions of different users run on this thread, so ambient state (AsyncLocal) must not pass from one session to the next. Waits are also
        // cheaper without ambient state.
        ExecutionContext.SuppressFlow();
        _queue.Begin();
        _queue.Watch(_wake.Value, WakeNumber);
        while (!_isStopping)
        {
            Turn++;
            Wait();
            RunPosted();
        }

        End();
    }

    private void Wait()
    {
        // _isAsleep is set before the posted callbacks are checked, so that a callback posted in between wakes the thread. Exchange is a full memory barrier.
        Interlocked.Exchange(ref _isAsleep, 1);
        _queue.Wait(mayBlock: _posted.IsEmpty && !_isStopping);
    }

    private void LogFault(Exception exception) => _logger.LogCritical(exception, "Internal error in the Linux transport; the affected connection may hang");

    private void RunPosted()
    {
        if (_posted.IsEmpty)
        {
            return;
        }

        // The callbacks are counted before the loop. A callback that posts itself again therefore has to wait until the sockets have been served.
        for (var left = Math.Min(_posted.Count, MaxPostedPerTurn); left > 0 && _posted.TryDequeue(out var item); left--)
        {
            try
            {
                item.Callback(item.State);
            }
            catch (Exception exception)
            {
                _logger.LogCritical(exception, "Internal error in a callback on a thread of the Linux transport");
            }
        }
    }

    private void End()
    {
        // Callbacks may open new connections while old ones end, so several rounds may be needed.
        for (var sweeps = 0; !_hasEnded; sweeps++)
        {
            var targets = _slots.Targets.OfType<IDisposable>().ToList();
            targets.ForEach(target => target.Dispose());
            RunPosted();
            _hasEnded = _posted.IsEmpty && (targets.Count == 0 || sweeps >= MaxSweeps);
        }

        Joins.Dispose();
        Pipes.Dispose();
        _queue.Dispose();
        _wake.Dispose();
    }
}

internal readonly record struct WorkItem(SendOrPostCallback Callback, object? State);

/// <summary>A synchronization context that runs continuations on a reactor's thread. Sessions use it only if they ask for it.</summary>
internal sealed class ReactorContext(Reactor reactor) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) => reactor.Post(d, state);

    public override SynchronizationContext CreateCopy() => this;
}
