using System.Net.Sockets;

namespace MailProxy.Store.Pairs;

/// <summary>
/// The active node of a pair. It accepts one standby at a time, and keeps the standby's entry in the pair's record (<see cref="IPairBook"/>) up to date.
/// </summary>
public sealed class ServingNode : IAsyncDisposable
{
    // The pair's record is read again after this time, in case an operator has promoted the other node.
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly PairPartner? _partner;
    private readonly Socket? _listener;
    private readonly StandbyFeed _feed;
    private readonly StandbyDeletions _deletions;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _oneStandby = new(1);
    private readonly Task _running = Task.CompletedTask;
    private readonly SemaphoreSlim _oneRecord = new(1);
    private volatile PairWire? _wire;

    // The standby that the pair's record must name.
    private volatile string? _standby;
    private volatile bool _isYielding;

    /// <param name="partner">
    /// This node's access to the pair's record. Null for the engine <c>database</c>, where PostgreSQL keeps the second copy of the mail.
    /// </param>
    internal ServingNode(StoreEngine engine, ulong term, PairPartner? partner, Socket? listener)
    {
        (Engine, Term, _partner, _listener, _feed) = (engine, term, partner, listener, new(engine.Parts.Time));
        _deletions = new(engine.Parts.SetAside.Moves);
        if (partner is not null)
        {
            engine.Parts.MovedAside.BeforeDelete = _deletions.Add;
            Trouble = NoStandby;
            engine.Parts.Committer.Watch(_feed);
            _running = Task.WhenAll(Task.Run(AcceptAsync), Task.Run(CheckAsync));
        }
    }

    /// <summary>The open store. Disposing this node closes it.</summary>
    public StoreEngine Engine { get; }

    /// <summary>A counter that increases each time a node begins to serve. Proxies use the node with the highest term.</summary>
    public ulong Term { get; }

    /// <summary>Completes when the other node has taken over. This process must then stop.</summary>
    public Task Lost => _lost.Task;

    /// <summary>A warning for operators while no standby is ready to take over, otherwise null.</summary>
    public string? Trouble { get; private set; }

    private static string NoStandby => "No standby has all mail.";

    private ILogger Logger => Engine.Parts.Logger;

    /// <summary>Closes the store, and then the connection. A standby that has all mail takes over at once.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();

        // Without a timeout, the last changes would wait forever if the standby is gone and Consul does not answer.
        await using (TimeProvider.System.CreateTimer(_ => _feed.GiveUp(), null, Patience, Timeout.InfiniteTimeSpan))
        {
            await Task.Run(Engine.Close);
        }

        _listener?.Dispose();
        _wire?.Dispose();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task AcceptAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await OwnThread.RunAsync(_listener!.Accept));
            }
            catch (SocketException)
            {
                await Task.Delay(Patience, _stop.Token);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        var peer = socket.RemoteEndPoint;
        try
        {
            using var wire = await OwnThread.RunAsync(() => _partner!.Network.Admit(socket));
            wire.StartHeartbeat(() => _feed.IsWell);
            var hello = await OwnThread.RunAsync(wire.ReadHello);
            if (!await _oneStandby.WaitAsync(Patience, _stop.Token))
            {
                // A further node must hear that this one serves, or it would go by a record that may be old. But if this node has lost its standby and cannot
                // tell Consul, that standby should take over.
                if (_wire is { IsClosed: false })
                {
                    wire.SendHello(new(_partner!.Name, NodeState.Busy, NodeData.Of(Engine.Parts)));
                }

                throw new IOException("The store has a standby already.");
            }

            if (await OwnThread.RunAsync(() => Admit(wire, hello)))
            {
                await FeedAsync(wire, hello.Name);
            }
        }
        catch (Exception error) when (PairWire.IsEnd(error) || error is StoreFaultException or DatabaseException or UnauthorizedAccessException)
        {
            Logger.LogWarning("A standby at {Address} was not accepted: {Problem}", peer, error.Message);
        }
        catch (OperationCanceledException)
        {
            return;
        }
    }

    // Unless this method returns true, it lets the next standby in.
    private bool Admit(PairWire wire, PairHello standby)
    {
        var isAdmitted = false;
        try
        {
            _wire = wire;
            var own = NodeData.Of(Engine.Parts);
            if (standby.Data.CompareTo(own) > 0)
            {
                // No change may come between the comparison and the end of the service.
                Engine.Parts.Committer.Commit(_ => YieldIf(standby.Data.CompareTo(own = NodeData.Of(Engine.Parts)) > 0, standby.Name));
            }

            wire.SendHello(new(_partner!.Name, _isYielding ? NodeState.Yielding : NodeState.Serving, own, TakesMovedFiles: true));
            if (_isYielding)
            {
                _partner.Meet(standby.Name);
                _lost.TrySetResult();
                return false;
            }

            if (standby.Data.IsForeignTo(own))
            {
                Trouble = "The other node has the mail of another store: an operator must choose.";
                Logger.LogError("{Reason}", StandbyJoin.Foreign(standby.Name, _partner.Name));

                // The standby must read this node's answer before the connection ends.
                _ = wire.ReadFrame();
                return false;
            }

            if (!(isAdmitted = new StandbyAdmission(Engine.Parts, wire, standby, _deletions).Run()))
            {
                Trouble = "The other node has mail that this one lacks: an operator must choose.";
                Logger.LogError("{Reason}", WaitingNode.Undecided(standby.Name, _partner.Name));
            }

            _partner.Meet(standby.Name);
            return isAdmitted;
        }
        finally
        {
            _ = isAdmitted ? 0 : _oneStandby.Release();
        }
    }

    private void YieldIf(bool isOlder, string other)
    {
        if (isOlder)
        {
            _feed.GiveUp();
            _isYielding = true;
            Logger.LogError("This node stops, because the data of {Other} are newer. Start it again: it becomes the standby", other);
        }
    }

    private async Task FeedAsync(PairWire wire, string name)
    {
        var catchUp = new StandbyCatchUp(Engine.Parts, _feed, wire);
        var listening = OwnThread.RunAsync(catchUp.Listen);
        var isRequired = false;
        try
        {
            Logger.LogInformation("The standby {Standby} catches up", name);
            if (await OwnThread.RunAsync(catchUp.Run))
            {
                isRequired = true;
                if (await SetStandbyAsync(name))
                {
                    Trouble = null;
                    Logger.LogInformation("The standby {Standby} has all mail, and can take over", name);
                }

                await listening;
            }
        }
        catch (Exception error) when (error is IOException or StoreFaultException or ObjectDisposedException)
        {
            Logger.LogWarning("The standby {Standby} could not catch up: {Problem}", name, error.Message);
        }

        wire.Dispose();
        await listening;
        if (isRequired)
        {
            _stop.Token.ThrowIfCancellationRequested();
            Logger.LogWarning("The standby {Standby} is gone. Changes wait until Consul has recorded that", name);
            Trouble = NoStandby;
            if (!await SetStandbyAsync(null))
            {
                return;
            }

            Logger.LogWarning("This node goes on without a standby");
        }

        _feed.Release();
        _oneStandby.Release();
    }

    // Records the standby's name. Returns false if the other node has taken over. The record is written even if the name is unchanged. This changes the
    // record's version, so that an earlier write that is still in flight cannot succeed later.
    private Task<bool> SetStandbyAsync(string? name)
    {
        _standby = name;
        return KeepRecordAsync(mustWrite: true);
    }

    private async Task CheckAsync()
    {
        do
        {
            await Task.Delay(CheckEvery, _stop.Token);
        }
        while (await KeepRecordAsync(mustWrite: false));
    }

    // Writes the record again if Consul has lost it, or has gone back to an earlier one. Returns false if the other node has taken over.
    private async Task<bool> KeepRecordAsync(bool mustWrite)
    {
        await _oneRecord.WaitAsync(_stop.Token);
        try
        {
            while (!_isYielding)
            {
                var record = await _partner!.ReadAsync(_stop.Token);
                var isOwn = record?.Serving == _partner.Name && record.Term == Term;
                if (!isOwn && record?.Term >= Term)
                {
                    Lose(record.Serving);
                    break;
                }

                if (isOwn && !mustWrite && record!.Standby == _standby && record.Change == _partner.SeenChange)
                {
                    return true;
                }

                var next = _partner.AsServing(record, Term, Engine.Parts.History.Current!).WithStandby(_standby);
                if (await _partner.TryWriteAsync(next, _stop.Token))
                {
                    if (!isOwn || record!.Change + 1 < _partner.SeenChange)
                    {
                        Logger.LogWarning("Consul had lost the record of this pair, or had an old one. This node has written it again");
                    }

                    return true;
                }
            }

            return false;
        }
        finally
        {
            _oneRecord.Release();
        }
    }

    private void Lose(string serving)
    {
        _feed.GiveUp();
        if (_lost.TrySetResult())
        {
            Logger.LogError("This node stops, because {Serving} has taken the store over. Start it again: it becomes the standby", serving);
        }
    }
}
