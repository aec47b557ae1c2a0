namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// A queue that uses epoll(7), for a reactor (a thread that serves connections). Each descriptor is registered once, so waiting for it needs no further system
/// call.
/// </summary>
internal sealed unsafe class EpollQueue(Reactor reactor) : KernelQueue
{
    // The maximum number of events that one call of epoll_wait returns. Between two calls, the reactor does the work that other threads have given it. With a
    // higher limit, this work would wait longer.
    private const int MaxEvents = 256;

    private readonly SafeDescriptor _epoll = SafeDescriptor.Of(Libc.EpollCreate(Libc.CloseOnExec));
    private readonly EpollEvents _events = new(MaxEvents);

    public override void Watch(int descriptor, ulong number)
    {
        var wanted = stackalloc byte[EpollEvents.MaxEventSize];
        EpollEvents.Write(wanted, EpollEvents.AnyChange | EpollEvents.EdgeTriggered, number);
        if (Libc.EpollControl(_epoll.Value, Libc.EpollAdd, descriptor, wanted) != 0)
        {
            throw Errno.ToException(Marshal.GetLastPInvokeError());
        }
    }

    public override void Unwatch(int descriptor, ulong number) => Libc.EpollControl(_epoll.Value, Libc.EpollDelete, descriptor, null);

    public override void Close(int descriptor, ulong number) => _ = Libc.Close(descriptor);

    public override void Wait(bool mayBlock)
    {
        var count = Libc.EpollWait(_epoll.Value, _events.Start, _events.Count, mayBlock ? -1 : 0);
        reactor.OnAwake();
        for (var i = 0; i < count; i++)
        {
            var (events, number) = _events[i];
            reactor.Notify(number, events);
        }
    }

    public override void Dispose() => _epoll.Dispose();
}
