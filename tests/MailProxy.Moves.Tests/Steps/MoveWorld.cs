using MailProxy.Moves.OldCopies;
using MailProxy.Moves.Stores;
using MailProxy.Routing.Rules;

namespace MailProxy.Moves.Tests.Steps;

/// <summary>
/// An in-memory model of a move: two stores, the user's route (pin) and the move's record. All of these survive the death of a move command. Mail arrives
/// whenever a store serves the user. After every change, the model checks that at most one store serves the user.
/// </summary>
internal sealed class MoveWorld : IStoreMover
{
    private int _holds;
    private int _copies;
    private int _mail;
    private int _operations;
    private (string After, string Hold)? _lateFence;

    public MoveRecord? Record { get; set; }

    public Pin Pin { get; set; } = new("store-1");

    /// <summary>The operation at which the command dies, counted from 1. With 0 it never dies.</summary>
    public int CrashAt { get; set; }

    /// <summary>Whether the command dies after the operation or before it.</summary>
    public bool CrashAfter { get; set; }

    /// <summary>The number of times that an operation fails before it works.</summary>
    public Dictionary<string, int> Faults { get; } = [];

    public List<string> Done { get; } = [];

    public List<int> SourceMail { get; } = [];

    public List<int>? StagedMail { get; private set; }

    public List<int>? TargetMail { get; private set; }

    public string? Hold { get; private set; }

    public string? Fence { get; private set; }

    private string? StagedHold { get; set; }

    public bool SourceServes => Hold is null && Fence is null;

    public bool TargetServes => TargetMail is not null;

    /// <summary>The number of messages that were accepted.</summary>
    public int Taken => _mail;

    /// <summary>Runs an operation, unless it fails or the command dies.</summary>
    public void Step(string what, Action change)
    {
        var isLast = ++_operations == CrashAt;
        if (isLast && !CrashAfter)
        {
            throw new CrashException();
        }

        if (Faults.TryGetValue(what, out var left) && left > 0)
        {
            Faults[what] = left - 1;
            throw new MoveException($"{what} does not work");
        }

        change();
        Done.Add(what);
        ArriveLate(what);
        Assert.False(SourceServes && TargetServes, $"two stores serve after {what}");
        Deliver();
        if (isLast)
        {
            throw new CrashException();
        }
    }

    /// <summary>Begins the next run of the command.</summary>
    public void NextRun(int crashAt = 0, bool crashAfter = false) => (_operations, CrashAt, CrashAfter) = (0, crashAt, crashAfter);

    /// <summary>
    /// Lets the hold (the old store's temporary lock on the user) expire after the command has died. A proxy that knows nothing of the move then delivers mail.
    /// </summary>
    public void LoseHold()
    {
        Hold = null;
        if (SourceServes)
        {
            SourceMail.Add(++_mail);
        }
    }

    /// <summary>
    /// Simulates a delayed fence request, which the move command sent during the current hold before it died. The request arrives after the named operation.
    /// </summary>
    public void FenceLate(string after) => _lateFence = (after, Hold!);

    private void ArriveLate(string what)
    {
        if (_lateFence is { } late && late.After == what && Fence is null && Hold == late.Hold)
        {
            (Fence, Hold) = (Hold, null);
        }
    }

    // Delivers as the proxies do: to the store that the user's pin names, and only if that store accepts mail.
    private void Deliver()
    {
        if (Pin.State == PinState.Held)
        {
            return;
        }

        if (Pin.Store == "store-1" && SourceServes)
        {
            SourceMail.Add(++_mail);
        }
        else if (Pin.Store == "store-2" && TargetServes)
        {
            TargetMail!.Add(++_mail);
        }
    }

    /// <summary>Called before each copy with its number, counted from 0. A test can delay copies with it.</summary>
    public Action<int>? BeforeCopy { get; set; }

    public Task CheckAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken) => DoAsync("copy", () =>
    {
        BeforeCopy?.Invoke(_copies++);
        if (Fence is not null)
        {
            return;
        }

        (StagedMail, StagedHold) = ([.. SourceMail], Hold);
        if (isLast && StagedHold is null)
        {
            throw new MoveException("the source did not stand still");
        }
    });

    public Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken) => DoAsync("hold", () =>
    {
        if (Fence is null)
        {
            Hold ??= $"hold {++_holds}";
        }
    });

    public Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken) => DoAsync("release", () => Hold = null);

    public Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken) => DoAsync("fence", () =>
    {
        Fence ??= Hold is not null && Hold == StagedHold ? Hold : throw new MoveException("the hold ran out");
        Hold = null;
    });

    public Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken) => DoAsync("unfence", () => Fence = null);

    public Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken) => DoAsync("activate", () =>
        TargetMail ??= StagedMail is { } mail && StagedHold == Fence ? [.. mail] : throw new MoveException("no complete copy"));

    public async Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        await DoAsync("drop", () => StagedMail = null);
        return TargetMail is null;
    }

    public async Task<PurgeResult> PurgeAsync()
    {
        await DoAsync("purge", () => SourceMail.Clear());
        return new(0, 0, 0, 0, [], []);
    }

    private Task DoAsync(string what, Action change)
    {
        Step(what, change);
        return Task.CompletedTask;
    }
}
