namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// Accepts a listener's connections on a reactor (a thread that serves connections). Everything except the constructor runs on the reactor's thread.
/// </summary>
internal sealed unsafe class Acceptor(
    Reactor reactor, SafeDescriptor socket, IPEndPoint bound, Action<LinuxConnection> offer, TimeProvider time, ILogger logger) : EventTarget, IDisposable
{
    // The reactor accepts at most this many connections in a row. Then it serves its existing connections again.
    // In a flood, each listener takes so many in each round, and each of them evicts another.
    private const int MaxAtOnce = 16;

    // The pause after an accept that failed because no descriptor was free. Sessions may end during the pause, and free their descriptors.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly SpareDescriptor _spare = new();
    private ulong _number;
    private bool _isClosed;
    private bool _isQueued;
    private ITimer? _pause;

    private readonly RepeatedEvent _shed = new(time, count => logger.LogWarning(
        "Out of descriptors: {Count} new connections to {EndPoint} were closed; raise the limit (LimitNOFILE, ulimit -n) or lower Limits:Connections", count,
        bound));

    private readonly RepeatedEvent _stuck = new(time, count => logger.LogWarning(
        "Out of descriptors: accepting on {EndPoint} failed {Count} times; the node tries again, and new connections wait", bound, count));

    public override int Descriptor => socket.Value;

    public void Start() => _number = reactor.Add(this);

    // If each event began another series of turns, a flood would get ever more of each round.
    public override void OnEvents(uint events)
    {
        if (!_isQueued)
        {
            Accept();
        }
    }

    /// <summary>Stops accepting. The kernel resets connections that were not accepted yet.</summary>
    public void Dispose()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            reactor.Detach(socket.Value, _number);
            socket.Dispose();
            _spare.Dispose();
            _pause?.Dispose();
            _shed.Dispose();
            _stuck.Dispose();
        }
    }

    private void Accept()
    {
        _isQueued = false;
        var address = stackalloc byte[SocketAddressCodec.MaxLength];
        for (var i = 0; i < MaxAtOnce && !_isClosed; i++)
        {
            var length = SocketAddressCodec.MaxLength;
            var accepted = Libc.Accept(socket.Value, address, &length, Libc.NonBlocking | Libc.CloseOnExec);
            if (accepted >= DescriptorCeiling.Accepted)
            {
                _ = Libc.Close(accepted);
                ReportClosed();
                continue;
            }

            if (accepted >= 0)
            {
                Adopt(accepted, new ReadOnlySpan<byte>(address, length));
                continue;
            }

            var errno = Marshal.GetLastPInvokeError();
            if (errno == Errno.Again)
            {
                return;
            }

            if (Errno.IsShortage(errno) && !TryCloseWaiting())
            {
                Retry();
                return;
            }

            // The error is neither EAGAIN nor a shortage of descriptors or memory. So a connection ended before it was accepted (accept(2)). The loop continues
            // with the next connection.
        }

        // The kernel reports waiting connections only once (edge-triggered), so this method must run again without a new event.
        if (!_isClosed && !_isQueued)
        {
            _isQueued = true;
            reactor.Post(static self => ((Acceptor)self!).Accept(), this);
        }
    }

    private void Adopt(int accepted, ReadOnlySpan<byte> address)
    {
        LinuxConnection connection;
        try
        {
            var isWildcard = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
            connection = new LinuxConnection(reactor, accepted, SocketAddressCodec.Read(address), isWildcard ? null : bound, isAccepted: true);
        }
        catch (Exception exception)
        {
            _ = Libc.Close(accepted);
            logger.LogError(exception, "Could not set up an accepted connection to {EndPoint}", bound);
            return;
        }

        offer(connection);
    }

    private bool TryCloseWaiting()
    {
        if (!_spare.TryGiveUp())
        {
            _spare.TryTakeBack();
            return false;
        }

        var accepted = Libc.Accept(socket.Value, null, null, Libc.CloseOnExec);
        if (accepted < 0)
        {
            // EAGAIN means that no connection is left to accept, so the lack of descriptors does not matter.
            var isOver = Marshal.GetLastPInvokeError() == Errno.Again;
            _spare.TryTakeBack();
            return isOver;
        }

        // Close the accepted connection first, because logging may need a free descriptor.
        _ = Libc.Close(accepted);
        _spare.TryTakeBack();
        ReportClosed();
        return true;
    }

    private void ReportClosed()
    {
        DescriptorShortage.Own.Cut();
        _shed.Happened();
    }

    private void Retry()
    {
        DescriptorShortage.Own.Cut();
        _stuck.Happened();
        // The timer uses the system's clock even in tests, because sessions need real time to end and free their descriptors.
        _pause ??= TimeProvider.System.CreateTimer(
            static self => ((Acceptor)self!).PostAccept(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _pause.Change(Pause, Timeout.InfiniteTimeSpan);
    }

    private void PostAccept() => reactor.Post(static self => ((Acceptor)self!).Accept(), this);
}
