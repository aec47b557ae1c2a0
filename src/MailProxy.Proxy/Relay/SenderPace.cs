namespace MailProxy.Proxy.Relay;

/// <summary>
/// Adds up how long a transaction waits for its sender: for commands, for content, and for replies to be read. If that is
/// too long, the transaction pauses: it gives back its connections to stores, relays and milters, and its users.
/// A pause runs only within <see cref="WaitAsync"/>, so the session never uses these things at the same time.
/// </summary>
internal sealed class SenderPace(ConnectionContext client, RelayServices services) : IDisposable
{
    // Content earns back waiting time at this rate, so that large messages from a quick sender are streamed.
    private const double OctetsPerSecond = 4 * 1024 * 1024;

    // Every sender gets this long. Dovecot's 100 processes then outlast a few thousand new silent senders a second.
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(25);

    private readonly Lock _gate = new();
    private RelayTransaction? _transaction;
    private MilterChain? _milters;
    private ITimer? _timer;
    private Task? _pausing;
    private TimeSpan _waited;
    private long? _waitingSince;
    private bool _isPatient;

    /// <summary>The transaction's message, or null if it has not begun.</summary>
    public RelayMessage? Message { private get; set; }

    private bool HoldsAnything => _transaction is { HoldsAnything: true } || _milters is { IsConnected: true };

    private TimeSpan Allowed => _isPatient ? services.Settings.Relay.SenderPatience : Moment;

    public void Begin(RelayTransaction transaction, MilterChain? milters) => (_transaction, _milters) = (transaction, milters);

    public void End()
    {
        (_transaction, _milters, Message) = (null, null, null);
        _waited = TimeSpan.Zero;
        EndPatience();
    }

    public void Received(int octets)
    {
        var earned = TimeSpan.FromSeconds(octets / OctetsPerSecond);
        _waited = _waited > earned ? _waited - earned : TimeSpan.Zero;
    }

    /// <summary>Waits for a read from the sender, or for a write to it.</summary>
    public ValueTask<T> WaitAsync<T>(ValueTask<T> sender) => sender.IsCompleted || !HoldsAnything ? sender : WatchAsync(sender);

    public void Dispose() => _timer?.Dispose();

    private async ValueTask<T> WatchAsync<T>(ValueTask<T> sender)
    {
        lock (_gate)
        {
            _waitingSince = services.Time.GetTimestamp();
            Look();
        }

        try
        {
            return await sender;
        }
        finally
        {
            if (EndWait() is { } pausing)
            {
                await pausing;
                await client.ReturnHomeAsync();
            }
        }
    }

    private Task? EndWait()
    {
        lock (_gate)
        {
            // A timer that is left running would wake two threads while the store works, for many a message.
            _timer?.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _waited += services.Time.GetElapsedTime(_waitingSince!.Value);
            var pausing = _pausing;
            (_waitingSince, _pausing) = (null, null);
            return pausing;
        }
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            if (_waitingSince is not null && _pausing is null)
            {
                Look();
            }
        }
    }

    // The caller must hold the lock.
    private void Look()
    {
        var waited = _waited + services.Time.GetElapsedTime(_waitingSince!.Value);
        if (waited >= Moment && !_isPatient && !_transaction!.HasPaused)
        {
            _isPatient = services.PatientWaits.TryEnter(services.IdleConnections.IsShortOfRoom);
        }

        if (waited >= Allowed)
        {
            EndPatience();
            _pausing = Task.Run(PauseAsync);
            return;
        }

        var never = Timeout.InfiniteTimeSpan;
        _timer ??= services.Time.CreateTimer(static self => ((SenderPace)self!).OnTimer(), this, never, never);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling((Allowed - waited).TotalMilliseconds)), never);
    }

    private void EndPatience()
    {
        if (_isPatient)
        {
            _isPatient = false;
            services.PatientWaits.Leave();
        }
    }

    private async Task PauseAsync()
    {
        await client.ReturnHomeAsync();
        Message?.Pause();
        await _transaction!.PauseAsync();
        if (_milters is not null)
        {
            await _milters.PauseAsync();
        }
    }
}
