using MailProxy.Runtime;

namespace MailProxy.Moves.Pins;

/// <summary>
/// Removes the pins of moved users in the background, and makes further moves wait while too many pins do. A pin that cannot go is tried again.
/// </summary>
/// <param name="say">Tells the operator why moves wait.</param>
internal sealed class PinRetirement(MoveContext context, Action<string> say) : IAsyncDisposable
{
    public const int MostWaiting = 2_000;

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Waiting> _waiting = new(StringComparer.Ordinal);
    private readonly BackgroundLoop _loop = new();
    private readonly PinRemover _remover = new(context);
    private readonly long _began = context.Time.GetTimestamp();
    private Task? _running;
    private TimeSpan _progress;
    private string? _said;
    private int _removed;
    private int _written;

    /// <summary>How long pins are waited for while none goes, besides <c>Homes:Settle</c>.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>If not null, called before each step. It throws <see cref="MoveException"/> if no pin may go now.</summary>
    public Func<CancellationToken, Task>? Guard { get; init; }

    private TimeSpan Now => context.Time.GetElapsedTime(_began);

    /// <exception cref="MoveException">No pin could be removed.</exception>
    public Task CheckAsync(CancellationToken stop) => _remover.CheckAsync(writes: true, stop);

    public void Add(RetiringPin pin)
    {
        lock (_gate)
        {
            _progress = _waiting.Values.All(other => other.Pin.Stays is not null) && _waiting.Count < MostWaiting ? Now : _progress;
            _waiting[pin.User] = new(pin, IsPrepared: false, Now);
            if (_running is null)
            {
                _loop.Start(() => _running = Task.Run(RunAsync));
            }
        }
    }

    /// <summary>Waits until fewer than <see cref="MostWaiting"/> pins wait. Returns false if none has gone for too long, or if the command is to finish.</summary>
    public async Task<bool> AwaitRoomAsync(CancellationToken finish, CancellationToken stop)
    {
        var hasRoom = await AwaitAsync(MostWaiting, finish, stop);
        IsStuck |= !hasRoom && !finish.IsCancellationRequested;
        return hasRoom;
    }

    /// <summary>True if moves were not begun, because too many pins could not be removed.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>Waits for the last pins. Returns what the command's last lines must say.</summary>
    public async Task<IReadOnlyList<string>> EndAsync(CancellationToken stop)
    {
        await AwaitAsync(1, CancellationToken.None, stop);
        await _loop.DisposeAsync();
        var done = _written + _removed == 0 ? null : $"Homes written into the directory: {_written}. Pins removed: {_removed}.";
        var stays = _waiting.Count == 0 ? null
            : $"Pins that stay: {_waiting.Count}. {Reason()} They route their users correctly. Remove them later by 'mailproxy pins prune --write'.";
        return [.. new[] { done, stays }.OfType<string>()];
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<bool> AwaitAsync(int limit, CancellationToken finish, CancellationToken stop)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_waiting.Count < limit)
                {
                    return true;
                }

                // At the end, pins are not waited for whose homes were refused or whose proxy is stopped: only an operator can help them.
                if (IsStuck || finish.IsCancellationRequested || _running!.IsCompleted || Now - _progress > Patience + context.PinTools.Settle
                    || (limit == 1 && _waiting.Values.All(one => one is { IsPrepared: false, Tries: > 1 } or { Pin.WaitsForProxy: true })))
                {
                    return false;
                }

                if (_waiting.Values.Any(one => one.Pin.Stays is not null) && Now - _progress > context.PinTools.Settle + (2 * RetryPause) && Reason() != _said)
                {
                    say($"           {_waiting.Count} pins wait to be removed. {_said = Reason()}");
                }
            }

            await Task.Delay(Look, context.Time, stop);
        }
    }

    private string Reason() => _waiting.Values.Where(one => one.Pin.Stays is not null).MinBy(one => one.Pin.User, StringComparer.Ordinal) is { Pin: var pin }
        ? $"That of {pin.User}: {pin.Stays!.TrimEnd('.')}." : "The directory or a proxy has not answered in time.";

    private async Task RunAsync()
    {
        while (true)
        {
            var isFull = await StepAsync(isPrepared: false, _remover.PrepareAsync);
            if (!(await StepAsync(isPrepared: true, _remover.RemoveAsync) || isFull))
            {
                await Task.Delay(Round, context.Time, _loop.Token);
            }
        }
    }

    // Returns true if more pins may be due.
    private async Task<bool> StepAsync(bool isPrepared, Func<IReadOnlyList<RetiringPin>, bool, CancellationToken, Task<IReadOnlyList<RetiringPin>>> step)
    {
        IReadOnlyList<RetiringPin> pins;
        lock (_gate)
        {
            pins = [.. _waiting.Values.Where(one => one.IsPrepared == isPrepared && one.Due <= Now).OrderBy(one => one.Due)
                .Take(PinRemover.Chunk).Select(one => one.Pin)];
        }

        try
        {
            await (pins.Count > 0 && Guard is not null ? Guard(_loop.Token) : Task.CompletedTask);
            pins = pins.Count == 0 ? pins : await step(pins, false, _loop.Token);
        }
        catch (Exception exception) when (exception is MoveException or ConsulException)
        {
            pins = [.. pins.Select(pin => pin with { Stays = exception.Message, IsWritten = false })];
        }

        lock (_gate)
        {
            foreach (var pin in pins)
            {
                Note(pin, isPrepared);
            }
        }

        return pins.Count == PinRemover.Chunk && pins.Any(pin => pin.Stays is null);
    }

    private void Note(RetiringPin pin, bool wasPrepared)
    {
        _written += !wasPrepared && pin.IsWritten ? 1 : 0;
        _removed += wasPrepared && pin.IsOnItsWay ? 1 : 0;
        _progress = pin.Stays is null ? Now : _progress;
        if (pin.IsOutdated || (wasPrepared && pin.IsOnItsWay))
        {
            _waiting.Remove(pin.User);
            return;
        }

        var tries = _waiting[pin.User].Tries + 1;
        _waiting[pin.User] = pin.Stays is null ? new(pin, IsPrepared: true, Now + (pin.WantsHome || pin.IsWritten ? context.PinTools.Settle : TimeSpan.Zero))
            : new(pin, wasPrepared, Now + (RetryPause * Math.Min(tries, 10))) { Tries = tries };
    }

    private sealed record Waiting(RetiringPin Pin, bool IsPrepared, TimeSpan Due)
    {
        public int Tries { get; init; }
    }
}
