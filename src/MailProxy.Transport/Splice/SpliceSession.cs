namespace MailProxy.Transport.Splice;

/// <summary>
/// Joins two connections (a splice), with a pump for each direction. Records the reason why the splice ended; later events do not change this reason.
/// </summary>
/// <param name="follower">
/// Reads the octets before they are passed on, and finds the boundaries between commands or messages. The splice can be stopped at such a boundary. Null if
/// nobody needs to know the boundaries.
/// </param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and Stop may be called after the end.")]
internal sealed class SpliceSession(MailConnection client, MailConnection store, SpliceSettings settings, SpliceSweep sweep, ISpliceFollower? follower) :
    ISplice
{
    private const int NoEnd = -1;

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _following = new();
    private SplicePump? _toStore;
    private SplicePump? _toClient;
    private long _lastActivity = sweep.Time.GetTimestamp();
    private long _halfClosedAt;
    private long _endingAt;
    private int _end = NoEnd;
    private int _break = NoEnd;
    private bool _isEnding;

    // True while there may be octets from the store that have not been sent to the client yet. The flag is true at first, because the client's connection can
    // still have unsent output from before the splice.
    private bool _isClientOwed = true;
    private bool _isAtBoundary;

    // Completed and removed when the guard may have new work for a pump.
    private TaskCompletionSource? _guardChanged;

    public bool HasGuard => follower is ISpliceGuard;

    public long MovedToStore => _toStore?.Moved ?? 0;

    public long MovedToClient => _toClient?.Moved ?? 0;

    public bool HasStoreLeft => (SpliceEnd)Volatile.Read(ref _end) is SpliceEnd.StoreClosed or SpliceEnd.StoreReset;

    public bool IsBroken => Volatile.Read(ref _break) != NoEnd;

    /// <summary>A token that is cancelled when both pumps must stop immediately.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>
    /// Runs until both directions have ended, then tells the owner. If a peer breaks its connection, the owner is told, and there is no exception.
    /// </summary>
    public async Task RunAsync(ISpliceOwner owner)
    {
        sweep.Add(this);
        _toStore = new SplicePump(this, isToStore: true, client, store, SpliceEnd.ClientClosed, SpliceEnd.ClientReset, SpliceEnd.StoreReset);
        _toClient = new SplicePump(this, isToStore: false, store, client, SpliceEnd.StoreClosed, SpliceEnd.StoreReset, SpliceEnd.ClientReset);
        try
        {
            await Task.WhenAll(_toStore.RunAsync(), _toClient.RunAsync());
            if (IsBroken)
            {
                await PassBreakOnAsync();
            }
        }
        finally
        {
            sweep.Remove(this);
        }

        if (_toStore.HasEnded && _toClient.HasEnded)
        {
            await CloseAsync(client);
            await CloseAsync(store);
        }

        owner.Ended(new SpliceResult(_toStore.Moved, _toClient.Moved, (SpliceEnd)_end));
    }

    public void Stop() => Stop(SpliceEnd.Cancelled);

    public void StopAtBoundary()
    {
        lock (_following)
        {
            if (_isEnding)
            {
                return;
            }

            _isEnding = true;
            follower?.End();
        }

        Volatile.Write(ref _endingAt, Math.Max(1, sweep.Time.GetTimestamp()));
        // Do not wait for a boundary if no ISpliceFollower can find one, or if the store has already stopped sending.
        if (follower is null || IsOpaque() || Volatile.Read(ref _end) is (int)SpliceEnd.StoreClosed or (int)SpliceEnd.StoreReset)
        {
            Stop();
        }

        StopIfAtBoundary();
    }

    /// <summary>Returns the number of received octets that may be passed on, or 0 if the splice has stopped at a boundary.</summary>
    public int Follow(bool isFromClient, ReadOnlySpan<byte> octets)
    {
        if (follower is null)
        {
            return octets.Length;
        }

        lock (_following)
        {
            if (_isAtBoundary)
            {
                return 0;
            }

            var passing = follower.Follow(isFromClient, octets);
            // These octets from the store still have to be sent to the client.
            _isClientOwed |= !isFromClient && passing > 0;
            NoteGuardChange();
            return passing;
        }
    }

    /// <summary>Takes octets that the guard has for a peer. Call <see cref="Followed"/> when they have been written.</summary>
    /// <returns>Their number, whether the sender must not be read, and a task that ends when either may have changed.</returns>
    public (int Taken, bool IsHeld, Task Changed) Take(bool isToStore, Span<byte> target)
    {
        var guard = (ISpliceGuard)follower!;
        lock (_following)
        {
            var taken = _isAtBoundary ? 0 : guard.Take(isToStore, target);
            if (taken > 0)
            {
                _isClientOwed |= !isToStore;
                NoteGuardChange();
            }

            _guardChanged ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return (taken, isToStore && guard.IsHolding, _guardChanged.Task);
        }
    }

    /// <summary>Called when no further octets of the store will be followed.</summary>
    public void StoreEnded()
    {
        lock (_following)
        {
            (follower as ISpliceGuard)?.StoreEnded();
            NoteGuardChange();
        }
    }

    /// <summary>Called when the octets that <see cref="Follow"/> allowed have been written.</summary>
    public void Followed(bool isFromClient)
    {
        if (follower is null)
        {
            return;
        }

        bool hasGivenUp;
        lock (_following)
        {
            _isClientOwed &= isFromClient;
            hasGivenUp = follower is ISpliceGuard { HasGivenUp: true };
        }

        if (hasGivenUp)
        {
            StopAtBoundary();
        }

        StopIfAtBoundary();
    }

    /// <summary>Records activity, which restarts the idle timeout.</summary>
    public void Touch() => Volatile.Write(ref _lastActivity, sweep.Time.GetTimestamp());

    /// <summary>Called when one direction has ended cleanly. The other direction can then continue for <see cref="SpliceSettings.HalfCloseLimit"/>.</summary>
    public void HalfClosed(SpliceEnd end)
    {
        Interlocked.CompareExchange(ref _end, (int)end, NoEnd);
        // The value 0 means that no direction has ended, so a timestamp of 0 is stored as 1.
        Interlocked.CompareExchange(ref _halfClosedAt, Math.Max(1, sweep.Time.GetTimestamp()), 0);
    }

    /// <summary>Called when a connection broke. What its peer has sent is still passed on, within <see cref="SpliceSettings.HalfCloseLimit"/>.</summary>
    public void Broken(SpliceEnd end)
    {
        HalfClosed(end);
        var first = Interlocked.CompareExchange(ref _break, (int)end, NoEnd);
        if (first != NoEnd && first != (int)end)
        {
            // Nobody is left to take anything.
            Stop(end);
        }

        StopIfDelivered();
    }

    public void StopIfDelivered()
    {
        if (IsBroken && (_break == (int)SpliceEnd.ClientReset ? _toStore : _toClient)!.HasDelivered)
        {
            Stop((SpliceEnd)_break);
        }
    }

    public void CheckLimits(long now)
    {
        // No event tells that the system has sent everything.
        StopIfDelivered();
        var endingAt = Volatile.Read(ref _endingAt);
        var halfClosedAt = Volatile.Read(ref _halfClosedAt);
        if (halfClosedAt != 0 && sweep.Time.GetElapsedTime(halfClosedAt, now) >= settings.HalfCloseLimit)
        {
            Stop((SpliceEnd)Volatile.Read(ref _end));
        }
        else if (sweep.Time.GetElapsedTime(Volatile.Read(ref _lastActivity), now) >= settings.IdleLimit)
        {
            Stop(SpliceEnd.Idle);
        }

        if (endingAt != 0 && sweep.Time.GetElapsedTime(endingAt, now) >= settings.BoundaryLimit)
        {
            Stop();
        }
    }

    /// <summary>Stops both pumps. Only the first cause is recorded.</summary>
    public void Stop(SpliceEnd end)
    {
        Interlocked.CompareExchange(ref _end, (int)end, NoEnd);
        _stop.Cancel();
    }

    // Breaks the other connection as well, because a truncated message could otherwise look complete.
    private async Task PassBreakOnAsync()
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, sweep.Time, Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        client.Abort();
        if (!settings.KeepsStore || _break != (int)SpliceEnd.ClientReset)
        {
            store.Abort();
        }
    }

    private void NoteGuardChange()
    {
        _guardChanged?.SetResult();
        _guardChanged = null;
    }

    private bool IsOpaque()
    {
        lock (_following)
        {
            return follower!.Stand == SpliceStand.Opaque;
        }
    }

    private void StopIfAtBoundary()
    {
        lock (_following)
        {
            if (!_isEnding || IsBroken || _isAtBoundary || _isClientOwed || follower is not { Stand: SpliceStand.Boundary })
            {
                return;
            }

            _isAtBoundary = true;
        }

        Stop(SpliceEnd.AtBoundary);
    }

    private static async ValueTask CloseAsync(MailConnection connection)
    {
        try
        {
            await connection.DisposeAsync();
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException or OperationCanceledException)
        {
            // Both directions have ended, so nothing is lost if the connection cannot be closed cleanly.
            connection.Abort();
        }
    }
}

/// <param name="IdleLimit">The maximum time without data in either direction. IMAP needs at least 30 minutes (RFC 9051 5.4).</param>
/// <param name="HalfCloseLimit">The maximum time for which one direction can continue after the other has ended.</param>
/// <param name="BoundaryLimit">The maximum time that <see cref="ISplice.StopAtBoundary"/> waits for a boundary, to the nearest second.</param>
public sealed record SpliceSettings(TimeSpan IdleLimit, TimeSpan HalfCloseLimit, TimeSpan BoundaryLimit)
{
    /// <summary>
    /// True to keep the store's connection when the client's connection breaks, so that the owner can close it cleanly. Use this only for protocols in which a
    /// truncated message cannot look complete.
    /// </summary>
    public bool KeepsStore { get; init; }
}

/// <summary>Tells whether a splice can be stopped at this point.</summary>
public enum SpliceStand
{
    /// <summary>The splice must not be stopped now, because a command or message is in progress.</summary>
    Busy,

    /// <summary>The splice can be stopped, and the client would understand a goodbye.</summary>
    Boundary,

    /// <summary>The follower cannot read the data, for example because it is compressed. The ends of commands and messages can no longer be found.</summary>
    Opaque,
}
