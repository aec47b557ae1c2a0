namespace MailProxy.Moves.Ledger;

/// <summary>Changes a move's record in Consul. This command has locked the record with its Consul session.</summary>
/// <param name="release">Gives up the lock. The argument is false if the record was deleted.</param>
internal sealed class MoveHandle(RetryingConsul consul, MoveRecord move, ConsulLease lease, MoveCompany company, Func<bool, ValueTask> release) : IMoveHandle
{
    private readonly ConsulKeys _keys = consul.Keys;
    private ulong? _called;
    private bool _isForgotten;
    private bool _isDisposed;

    public MoveRecord Move { get; private set; } = move;

    public CancellationToken Lost => lease.Lost;

    public async Task RequireLockAsync(CancellationToken cancellationToken)
    {
        var record = await consul.GetAsync(_keys.Move(Move.Id), cancellationToken);
        if (record?.Session != lease.Id)
        {
            throw new MoveException($"this command has lost its lock on the move of {Move.User}");
        }
    }

    public async Task WriteAsync(MoveRecord next, CancellationToken cancellationToken)
    {
        await consul.RunAsync(() => TryWriteAsync(next, isTouch: false, cancellationToken), cancellationToken);
        Move = next;
    }

    public async Task<IReadOnlyList<string>> AbsentAsync(bool isLast, CancellationToken cancellationToken)
    {
        _called ??= await company.RollCall.BeginAsync(() => consul.RunAsync(() => TryTouchPinAsync(cancellationToken), cancellationToken));
        var absent = await company.RollCall.AbsentAsync(_called.Value, cancellationToken);
        if (isLast && absent.Count > 0)
        {
            company.RollCall.Missed(_called.Value);
        }

        return absent;
    }

    public Task<IReadOnlyList<string>> UnconfirmedAsync(CancellationToken cancellationToken) => company.UnconfirmedAsync(Move.Id, cancellationToken);

    public async Task ForgetAsync(bool restore, CancellationToken cancellationToken)
    {
        await consul.RunAsync(() => TryForgetAsync(restore, cancellationToken), cancellationToken);
        _isForgotten = true;
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _isDisposed, true) ? ValueTask.CompletedTask : release(!_isForgotten);

    // Writes the pin as it is, and returns its new index. Consul ignores a write that changes nothing, so the key gets other flags, which no proxy reads.
    private async Task<ulong> TryTouchPinAsync(CancellationToken cancellationToken)
    {
        await TryWriteAsync(Move, isTouch: true, cancellationToken);
        return (await ReadPinAsync(cancellationToken)).Index;
    }

    private async Task TryWriteAsync(MoveRecord next, bool isTouch, CancellationToken cancellationToken)
    {
        var pin = await ReadPinAsync(cancellationToken);
        List<TxnKvOperation> operations =
        [
            new() { Verb = "check-session", Key = _keys.Move(Move.Id), Session = lease.Id },
            new() { Verb = "set", Key = _keys.Move(Move.Id), Value = MoveText.Write(next) },
        ];
        if (next.Undo)
        {
            // A move can be undone even if somebody has changed or deleted the user's pin.
            await ApplyAsync(operations, cancellationToken);
            return;
        }

        // If somebody else has changed the user's pin (per-user route), the move stops. The last step is an exception: the new store already serves the user,
        // so the move continues and sets the pin to that store.
        if (next.Step != MoveStep.Finishing && pin.Pin?.Move != Move.Id)
        {
            throw new MoveException(
                $"The pin of {Move.User} was changed during the move: {_keys.Pin(Move.User)} names {pin.Pin?.Store ?? "no store"} now. "
                + $"Undo the move with 'mailproxy user move {ShellWord.Of(Move.User)} --abort', then begin again.");
        }

        var value = PinParser.Write(MoveMachine.PinOf(next));
        operations.Add(new() { Verb = "cas", Key = _keys.Pin(Move.User), Value = value, Index = pin.Index, Flags = isTouch ? pin.Index : 0 });
        await ApplyAsync(operations, cancellationToken);
    }

    private async Task TryForgetAsync(bool restore, CancellationToken cancellationToken)
    {
        var record = (await consul.Client.Kv.GetAsync(_keys.Move(Move.Id), default, cancellationToken)).Value;
        if (record is null)
        {
            // The record is gone, because an earlier attempt deleted it and only Consul's reply was lost.
            return;
        }

        List<TxnKvOperation> operations = [new() { Verb = "check-session", Key = _keys.Move(Move.Id), Session = lease.Id }];
        var pin = await ReadPinAsync(cancellationToken);
        if (restore && pin.Pin?.Move == Move.Id)
        {
            operations.Add(Move.Pinned
                ? new()
                {
                    Verb = "cas",
                    Key = _keys.Pin(Move.User),
                    Value = PinParser.Write(new Pin(Move.From, Moving: Move.Planned ? Move.To : null) { Server = Move.FromServer }),
                    Index = pin.Index
                }
                : new() { Verb = "delete-cas", Key = _keys.Pin(Move.User), Index = pin.Index });
        }

        operations.Add(new() { Verb = "delete-tree", Key = _keys.Acks(Move.Id) });
        operations.AddRange(Move.IsForeign ? [new() { Verb = "delete", Key = _keys.LastPass(Move.Id) }] : []);
        operations.Add(new() { Verb = "delete", Key = _keys.Move(Move.Id) });
        await ApplyAsync(operations, cancellationToken);
    }

    private async Task<(Pin? Pin, ulong Index)> ReadPinAsync(CancellationToken cancellationToken)
    {
        var pair = (await consul.Client.Kv.GetAsync(_keys.Pin(Move.User), default, cancellationToken)).Value;
        return pair is null ? (null, 0) : (PinParser.TryParse(pair.Value, out var pin, out _) ? pin : null, pair.ModifyIndex);
    }

    private async Task ApplyAsync(IReadOnlyList<TxnKvOperation> operations, CancellationToken cancellationToken)
    {
        if (await company.Writes.ApplyAsync(operations, cancellationToken) is not { Count: > 0 } errors)
        {
            await consul.AnnouncePinAsync(Move.User, cancellationToken);
            return;
        }

        if (errors.Any(error => error.OpIndex == 0))
        {
            throw new MoveException(
                $"This command has lost its lock on the move of {Move.User} in Consul, so it stops. Another command may have taken the move over.");
        }

        // The pin was changed after it was read. Because the fault is temporary, RetryingConsul repeats the whole attempt.
        throw new ConsulException(ConsulFault.Temporary, $"{_keys.Pin(Move.User)}: {errors[0].What}");
    }
}
