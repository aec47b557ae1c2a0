using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>A node of a pair that does not serve yet. While it waits, it is the standby of the serving node (docs/store-standby.md).</summary>
public sealed class WaitingNode(StoreOptions options, PairRole role, PairNetwork network, IPairBook book, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // A standby that lost its connection longer ago than this does not know what the serving node has done since.
    private static readonly TimeSpan JustNow = TimeSpan.FromSeconds(10);

    private readonly MimeKitMessageAnalyzer _analyzer = new();

    /// <summary>A text for operators that says what the node is doing.</summary>
    public string Status { get; private set; } = "Starting";

    /// <summary>After a restart, the node that was serving waits this long before it serves again. The wait gives its standby time to take over.</summary>
    internal TimeSpan HandOver { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Completes when this node begins to serve. The waits use the system clock, because they depend on other processes.</summary>
    /// <exception cref="StoreUnusableException">The node cannot take part in the pair.</exception>
    public async Task<ServingNode> WaitForTurnAsync(CancellationToken stop)
    {
        var folders = new StoreFolders(options.Data);
        if ((EngineChoice.Read(folders) ?? options.Engine) == EngineKind.Database)
        {
            return await WaitForTablesAsync(stop);
        }

        // The node first checks that it can listen on its port and open its data folder. A node that cannot use them must not take over.
        PairPartner partner;
        ulong term;
        using (var waiting = network.Listen())
        {
            await using var copy = await Task.Run(() => OpenCopy(), stop);
            partner = new(folders, role, network, book, logger);
            await using var other = new OtherNode(copy.Parts, partner, waiting, Tell);
            term = await WaitForTurnAsync(copy.Parts, partner, other, stop);
        }

        partner.Remember(isServing: true);
        Tell($"This node serves the store, in term {term}");
        var listener = network.Listen();
        try
        {
            return new(await StoreEngine.OpenAsync(options, _analyzer, logger, time, stop), term, partner, listener);
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    /// <summary>Lets this stopped node serve at its next start, even if it lacks mail that the other node has acknowledged.</summary>
    /// <exception cref="StoreUnusableException">The node is running, or has no complete copy of the mail.</exception>
    /// <exception cref="IOException">The pair's record cannot be written.</exception>
    public async Task PromoteAsync(CancellationToken stop)
    {
        var folders = new StoreFolders(options.Data);
        if (EngineChoice.Read(folders) is null or EngineKind.Database)
        {
            throw new StoreUnusableException($"{folders.Data} has no mail of its own, so there is nothing to promote.");
        }

        await using var copy = OpenCopy();
        var own = NodeData.Of(copy.Parts);
        if (!own.IsComplete)
        {
            throw new StoreUnusableException(
                $"{folders.Data} is an incomplete copy of the other node. To serve what it has, run mailproxy store repair --accept-incomplete first.");
        }

        var partner = new PairPartner(folders, role, network, book, logger);
        var setback = new Setback(own.History?.Time ?? Setback.LongAgo.ToUnixTimeSeconds());
        var before = await book.ReadAsync(stop);
        var other = before is not null && before.Serving != partner.Name ? before.Serving : partner.Other;
        var hasAllMail = new TurnRules(partner, own, before).IsVouched;
        _ = await new TermStart(copy.Parts, partner).TryBeginAsync(before, 0, TermKind.Promoted, setback, WriteAsync)
            ?? throw new IOException("The other node has just changed the pair's record, so it is alive. This node was not promoted.");

        async Task<bool> WriteAsync(PairRecord record)
        {
            if (!hasAllMail && other is not null)
            {
                record = record with { Unmerged = new(other, record.Term) };
            }

            var isWritten = await book.TryWriteAsync(record, stop);
            partner.Accept(record);
            return isWritten;
        }
    }

    /// <summary>Returns what both nodes log if only an operator can choose between them.</summary>
    internal static string Undecided(string waiting, string serving) =>
        $"{waiting} has mail that {serving} lacks, and neither their histories nor Consul say which is newer. Nothing was changed. Stop the node whose mail is "
        + "right, run mailproxy store promote --accept-loss there, and start it. The other node then sets aside what only it has.";

    private StoreEngine OpenCopy() => StoreEngine.Open(options.With(options.Data, options.Engine), _analyzer, isCopy: true, logger, time);

    private async Task<ulong> WaitForTurnAsync(StoreParts parts, PairPartner partner, OtherNode other, CancellationToken stop)
    {
        var (began, start, known) = (TimeProvider.System.GetTimestamp(), new TermStart(parts, partner), partner.Other);
        var met = Meeting.Nobody;
        while (true)
        {
            var record = await partner.ReadAsync(stop);
            var isTakeover = met.FollowedUntil is { } end && TimeProvider.System.GetElapsedTime(end) < JustNow
                && new TurnRules(partner, NodeData.Of(parts), record).MayTakeOver(met.Hello!.Name);
            if (!isTakeover && met.Hello?.State != NodeState.Yielding)
            {
                met = await other.MeetAsync(record, stop);
                if (met.Hello?.State is NodeState.Serving or NodeState.Busy)
                {
                    // After a catch-up there is no pause, so that this standby can take over at once.
                    known = met.FollowedUntil is null ? known : met.Hello.Name;
                    await Task.Delay(met.FollowedUntil is null ? Pause : TimeSpan.Zero, stop);
                    continue;
                }
            }

            var own = NodeData.Of(parts);
            var rules = new TurnRules(partner, own, record);
            var reason = isTakeover || met.Hello?.State == NodeState.Yielding ? null
                : rules.ReasonToWait(met.Hello, hasWaited: TimeProvider.System.GetElapsedTime(began) > HandOver);
            if (reason is not null)
            {
                var isUnreached = reason.Code == WaitCode.OtherServes && met.Problem is not null;
                var level = reason.Code == WaitCode.MayNeedPromotion ? LogLevel.Warning : LogLevel.Information;
                Tell(isUnreached ? $"{reason.Text}: {met.Problem}" : reason.Text, level);
                await Task.Delay(Pause, stop);
                continue;
            }

            var kind = isTakeover ? TermKind.Takeover : own is { History: null, HasMail: true } && !rules.IsVouched ? TermKind.Unvouched : TermKind.Plain;
            var setback = isTakeover ? null : rules.SetbackBeside(met.Hello, known);
            if (await start.TryBeginAsync(record, met.Hello?.Data.LastTerm ?? 0, kind, setback, next => partner.TryWriteAsync(next, stop)) is { } term)
            {
                return term;
            }

            // The other node has stopped for this one. But if it has started again and won the record, it must be asked again.
            met = met.Hello?.State == NodeState.Yielding ? Meeting.Nobody : met;
        }
    }

    // Waits until this node can open the store in PostgreSQL. An advisory lock admits only one node at a time.
    private async Task<ServingNode> WaitForTablesAsync(CancellationToken stop)
    {
        while (true)
        {
            StoreEngine? engine = null;
            try
            {
                engine = await StoreEngine.OpenAsync(options, _analyzer, logger, time, stop);
                var number = (engine.Parts.Database.GetNumber(StoreKeys.Term) ?? 0) + 1;

                // The committer would refuse this write while PostgreSQL's standby is behind, and nobody could read mail.
                using var term = new StoreBatch();
                term.PutNumber(StoreKeys.Term, number);
                engine.Parts.Database.Write(term, durable: true);
                Tell($"This node serves the store, in term {number}");
                return new(engine, number, null, null);
            }
            catch (Exception error) when (
                error is StoreBusyException or StoreFaultException or DatabaseException or StoreUnusableException { InnerException: DatabaseException })
            {
                engine?.Close();
                Tell(error is StoreBusyException { InnerException: null }
                    ? "This node is the standby: another node has the tables" : $"This node waits: {error.Message}");
                await Task.Delay(Pause, stop);
            }
        }
    }

    private void Tell(string status, LogLevel level = LogLevel.Information)
    {
        if (status != Status)
        {
            logger.Log(level, "{Status}", Status = status);
        }
    }
}
