namespace MailProxy.Store.Pairs;

/// <summary>A node of a pair that does not serve yet. While it waits, it is the standby of the serving node (docs/store-standby.md).</summary>
public sealed class WaitingNode(StoreOptions options, PairRole role, PairNetwork network, IPairBook book, ILogger logger, TimeProvider time)
{
    // Each stored message has a link number, which identifies its content. Before a crash, the other node may have used numbers that this node never saw. To
    // avoid reusing them, a node skips this many numbers when it begins to serve.
    private const ulong LinkGap = 1 << 22;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly MimeKitMessageAnalyzer _analyzer = new();
    private StoreEngine? _copy;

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
        network.Listen().Dispose();
        var copyOptions = options.With(options.Data, options.Engine);
        _copy = await Task.Run(() => StoreEngine.Open(copyOptions, _analyzer, isCopy: true, logger, time), stop);
        PairPartner partner;
        ulong term;
        try
        {
            partner = new(folders, role, network, book, logger);
            term = await WaitForRecordAsync(partner, stop);
        }
        finally
        {
            await _copy.DisposeAsync();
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

        // The store is opened only as a check: opening fails if the copy is incomplete.
        await (await StoreEngine.OpenAsync(options, _analyzer, logger, time, stop)).DisposeAsync();
        await using (_copy = StoreEngine.Open(options, _analyzer, isCopy: true, logger, time))
        {
            SkipLinks();
            var partner = new PairPartner(folders, role, network, book, logger);
            if (!await book.TryWriteAsync(partner.AsServing(await book.ReadAsync(stop)), stop))
            {
                throw new IOException("The other node has just changed the pair's record, so it is alive. Nothing was changed.");
            }
        }
    }

    private async Task<ulong> WaitForRecordAsync(PairPartner partner, CancellationToken stop)
    {
        var began = TimeProvider.System.GetTimestamp();
        PairRecord? hasFailedIn = null;
        while (true)
        {
            var record = await partner.ReadAsync(stop);
            var isOwn = record is null ? partner.HasServedLast : record.Serving == partner.Name;
            var mayServe = isOwn
                ? record?.Standby is null || TimeProvider.System.GetElapsedTime(began) > HandOver
                : record?.Standby == partner.Name && record.Term == hasFailedIn?.Term;
            if (mayServe)
            {
                if (record is not null)
                {
                    SkipLinks();
                }

                if (partner.AsServing(record) is var own && await partner.TryWriteAsync(own, stop))
                {
                    return own.Term;
                }

                continue;
            }

            if (record is null || isOwn)
            {
                Tell(isOwn ? "This node waits for its standby to take over" : "This node waits for the first node of its pair");
            }
            else
            {
                await FollowAsync(partner, record, stop);

                // The serving node no longer answers. If this is the first failure, the loop continues without a pause, so that this standby can take over at
                // once. The pause is also skipped if the pair's record has changed.
                (var earlier, hasFailedIn) = (hasFailedIn, record);
                if (earlier != record || await partner.ReadAsync(stop) != record)
                {
                    continue;
                }
            }

            await Task.Delay(Pause, stop);
        }
    }

    // Acts as the standby, until the serving node stops answering.
    private async Task FollowAsync(PairPartner partner, PairRecord record, CancellationToken stop)
    {
        if (partner.HasServedLast)
        {
            partner.Remember(isServing: false);
        }

        try
        {
            using var wire = await OwnThread.RunAsync(() => network.Connect(record.Host, record.Port));
            await using var abort = stop.Register(wire.Dispose);
            Tell($"This node is the standby of {record.Serving}");
            await OwnThread.RunAsync(() => new StandbyFollower(_copy!.Parts, wire).Run(partner.Name));
        }
        catch (IOException error)
        {
            Tell($"This node waits for {record.Serving}, which serves the store: {error.Message}");
        }
        catch (StoreFaultException fault)
        {
            throw new StoreUnusableException($"This standby stops: {fault.Message}", fault);
        }

        stop.ThrowIfCancellationRequested();
    }

    private void SkipLinks()
    {
        var next = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(next, (_copy!.Parts.Database.GetNumber(StoreKeys.NextLink) ?? 0) + LinkGap);
        _copy.Parts.Committer.Commit(group => group.SetRow(StoreTable.Default, StoreKeys.NextLink, next));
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

    private void Tell(string status)
    {
        if (status != Status)
        {
            logger.LogInformation("{Status}", Status = status);
        }
    }
}
