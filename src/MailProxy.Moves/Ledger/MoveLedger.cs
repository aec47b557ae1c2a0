namespace MailProxy.Moves.Ledger;

/// <summary>
/// Keeps the records of moves in Consul. During a move, the user's pin (per-user route) contains the move's id. A second command can therefore see that the
/// user is already being moved. The record and the pin change in one transaction, which also checks that the command still has its lock.
/// </summary>
/// <param name="patience">The longest time to wait until another command releases its lock on a move.</param>
internal sealed class MoveLedger(RetryingConsul consul, TimeSpan patience) : IDisposable
{
    private const string BackupsRecorded = "backups-recorded";

    private readonly ConsulKeys _keys = consul.Keys;
    private readonly MoveCompany _company = new(consul);

    /// <exception cref="ConsulException">The address of Consul is not valid.</exception>
    public MoveLedger(ConsulOptions options, TimeProvider time)
        : this(new RetryingConsul(options, time), ConsulLease.TakeOverPatience)
    {
    }

    public RetryingConsul Consul => consul;

    public MailLocks Locks { get; } = new(consul);

    public static MoveException AlreadyMoving(MoveListing other) => new(
        $"{other.Move.User} is already being moved from {other.Move.From} to {other.Move.To}: by {other.Move.Operator}, since {other.Move.Started:yyyy-MM-dd HH:mm:ss} UTC, "
        + $"step: {MoveText.NameOf(other.Move.Step)}{(other.Move.Undo ? ", being undone" : "")}. "
        + (other.IsDriven
            ? "That command still runs, or died less than 30 s ago."
            : $"That command has stopped. Continue with 'mailproxy user move {ShellWord.Of(other.Move.User)} --resume', or undo the move with --abort."));

    public async Task<Pin?> PinAsync(string user, CancellationToken cancellationToken) => (await ReadPinAsync(user, cancellationToken)).Pin;

    public async Task<MoveListing?> FindAsync(string id, CancellationToken cancellationToken) =>
        ConsulKeys.IdProblem(id) is null && await consul.GetAsync(_keys.Move(id), cancellationToken) is { } pair ? Listing(pair) : null;

    /// <summary>Records how far the last copy went, for a command that resumes the move.</summary>
    public Task WriteLastPassAsync(string id, string text, CancellationToken stop)
    {
        var value = System.Text.Encoding.UTF8.GetBytes($"{text}\n{BackupsRecorded}");
        return consul.RunAsync(() => consul.Client.Kv.PutAsync(_keys.LastPass(id), value, stop), stop);
    }

    /// <summary>True if a version up to 1.1.0 has begun a pass of this move. It wrote no <see cref="BackupRecord"/>.</summary>
    public async Task<bool> HasUnrecordedPassAsync(string id, CancellationToken stop) =>
        await ReadLastPassAsync(id, stop) is { } text && text.Split('\n')[^1] != BackupsRecorded;

    public async Task<string?> ReadLastPassAsync(string id, CancellationToken stop) =>
        await consul.GetAsync(_keys.LastPass(id), stop) is { } pair ? System.Text.Encoding.UTF8.GetString(pair.Value ?? []) : null;

    // Lists the moves, except those whose record cannot be read. Sub-keys of a move's key are skipped, because they are the proxies' confirmations.
    public async Task<IReadOnlyList<MoveListing>> ListAsync(CancellationToken cancellationToken) =>
    [
        .. (await consul.ListAsync(_keys.Moves, cancellationToken)).Where(pair => !pair.Key[_keys.Moves.Length..].Contains('/'))
            .Select(pair => TryList(pair, out _)).OfType<MoveListing>(),
    ];

    /// <summary>Writes the move's record, its lock and the user's pin (per-user route) in one transaction.</summary>
    /// <exception cref="MoveException">The user is being moved already, is on hold, or has one of <see cref="Locks"/>.</exception>
    public async Task<IMoveHandle> BeginAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var pin = await PinAsync(move.User, cancellationToken);
        await RefuseTakenAsync(move, pin, cancellationToken);
        await _company.RollCall.RequireNoneMissedAsync(cancellationToken);
        move = move with { FromServer = pin?.Server };

        // The session of the other moves may have ended unnoticed.
        return await TryLockAsync(move, cancellationToken) ?? await TryLockAsync(move, cancellationToken)
            ?? throw new MoveException("The move could not be recorded: Consul has ended this command's session. Repeat the command.");
    }

    /// <summary>
    /// Locks a move that an earlier command did not finish. The lock of a command that has just died lasts up to 35 s, so this method waits that long.
    /// </summary>
    /// <exception cref="MoveException">Another command is working on the move, or the move has ended.</exception>
    public Task<IMoveHandle> TakeOverAsync(string id, string operatorName, CancellationToken stop)
    {
        MoveRecord move = null!;
        async Task<IMoveHandle?> TryTakeAsync()
        {
            var pair = await consul.GetAsync(_keys.Move(id), stop) ?? throw new MoveException($"Move {id} has ended.");
            move = Listing(pair).Move;
            var mine = move with { Operator = operatorName, Epoch = move.Epoch + 1 };
            var wanted = new WantedLock(pair.Key, MoveText.Write(mine), $"mailproxy move {id} by {operatorName}") { Index = pair.ModifyIndex };
            return pair.Session is null && await LockedKey.TryTakeAsync(consul, wanted, stop) is { } locked
                ? new MoveHandle(consul, mine, locked.Lease, _company, _ => locked.DisposeAsync())
                : null;
        }

        string Refusal() =>
            $"{move.User} is being moved from {move.From} to {move.To} by {move.Operator}, whose command still runs (step: {MoveText.NameOf(move.Step)}). "
            + "Let it finish, or stop it there and repeat this command.";
        return LockedKey.WaitAsync(consul, patience, TryTakeAsync, Refusal, onWait: null, stop);
    }

    public void Dispose() => consul.Dispose();

    private static MoveListing? TryList(KvPair pair, out string? problem) =>
        MoveText.TryRead(pair.Key[(pair.Key.LastIndexOf('/') + 1)..], pair.Value, out var move, out problem)
            ? new MoveListing(move, pair.Session is not null) : null;

    private static MoveListing Listing(KvPair pair) => TryList(pair, out var problem)
        ?? throw new MoveException($"Consul key {pair.Key} cannot be read: {problem}. Was it written by a newer version, or by hand?");

    private async Task<(Pin? Pin, ulong Index)> ReadPinAsync(string user, CancellationToken cancellationToken)
    {
        var pair = await consul.GetAsync(_keys.Pin(user), cancellationToken);
        return pair is null ? (null, 0)
            : PinParser.TryParse(pair.Value, out var pin, out var problem) ? (pin, pair.ModifyIndex)
            : throw new MoveException($"Consul key {pair.Key} is no pin: {problem}. Correct or delete it first.");
    }

    private async Task RefuseTakenAsync(MoveRecord move, Pin? pin, CancellationToken cancellationToken)
    {
        if (pin?.Move is { } id && await FindAsync(id, cancellationToken) is { } other)
        {
            throw AlreadyMoving(other);
        }

        if (pin is { State: PinState.Held })
        {
            throw new MoveException(
                $"{move.User} is on hold ({_keys.Pin(move.User)}), but not by a move. End the hold first: consul kv put {_keys.Pin(move.User)} {pin.Store}");
        }

        if (pin is not null && pin.Store != move.From)
        {
            throw new MoveException($"{move.User} was given a pin to {pin.Store} a moment ago ({_keys.Pin(move.User)}). Begin again.");
        }
    }

    private async Task<MoveHandle?> TryLockAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var share = await _company.Lease.JoinAsync($"mailproxy moves by {move.Operator}", cancellationToken);
        var isBegun = false;
        try
        {
            isBegun = await consul.RunAsync(() => TryBeginAsync(move, share.Lease, cancellationToken), cancellationToken);
            return isBegun ? new MoveHandle(consul, move, share.Lease, _company, isLocked => _company.ReleaseAsync(move.Id, share, isLocked)) : null;
        }
        finally
        {
            await (isBegun ? ValueTask.CompletedTask : _company.ReleaseAsync(move.Id, share, isLocked: true));
        }
    }

    // Returns false if Consul has ended the session.
    private async Task<bool> TryBeginAsync(MoveRecord move, ConsulLease lease, CancellationToken cancellationToken)
    {
        var (pin, index) = await ReadPinAsync(move.User, cancellationToken);
        if (pin?.Move == move.Id)
        {
            // The record exists, because an earlier attempt wrote it and only Consul's reply was lost.
            return true;
        }

        // If somebody changes the pin after this check, the write below fails.
        await RefuseTakenAsync(move, pin, cancellationToken);
        var errors = await _company.Writes.ApplyAsync(
            [
                new TxnKvOperation { Verb = "lock", Key = _keys.Move(move.Id), Value = MoveText.Write(move), Session = lease.Id },
                new TxnKvOperation { Verb = "cas", Key = _keys.Pin(move.User), Value = PinParser.Write(MoveMachine.PinOf(move)), Index = index },
                new TxnKvOperation { Verb = "check-not-exists", Key = _keys.MailLock(move.User) },
            ],
            cancellationToken);
        if (errors.Any(failed => failed.OpIndex == 2))
        {
            await Locks.RequireFreeAsync(move.User, cancellationToken);
        }

        await consul.AnnouncePinAsync(move.User, cancellationToken);
        return errors is [{ OpIndex: > 0 } error, ..]
            ? throw new ConsulException(ConsulFault.Temporary, $"the move could not be recorded: {error.What}") : errors.Count == 0;
    }
}
