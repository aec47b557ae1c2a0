using MailProxy.Routing;

namespace MailProxy.Moves.OldCopies;

/// <summary>
/// One user's old copy at a reference store. The store compares it with the live mail, and sets aside what that lacks.
/// Stores up to commit e2ebe377 delete whatever they are told to, so for them this class does both.
/// </summary>
/// <param name="notes">Gets each file that is set aside.</param>
internal sealed class ReferenceOldCopy(StoreApiClients clients, StoreNode store, string user, TextWriter notes)
{
    public LocalSetAside? SetAside { get; init; }

    public LockCheck? RequireLock { get; init; }

    public static string MergeCommand(string user, string store) =>
        $"mailproxy user merge {ShellWord.Of(user)} --from {ShellWord.Of(store)} --all";

    public static async Task ReportAsync(IReadOnlyList<SetAsideFile>? files, TextWriter notes, LocalSetAside? setAside)
    {
        foreach (var file in files ?? [])
        {
            setAside?.Note(file);
            await notes.WriteLineAsync(PrintableText.Of(LocalSetAside.Describe(file), limit: 2_000) + ".");
        }
    }

    public async Task<DeletionResult> PurgeAsync(DeletionRequest request, CancellationToken stop)
    {
        if (await HasGateAsync(stop))
        {
            return await AskGateAsync((client, token) => client.PurgeLeftBehindAsync(user, request, token), stop);
        }

        var result = await SetAsideHereAsync(request.Live, request.IsDryRun, refusesParted: true, stop);
        if (!request.IsDryRun)
        {
            await clients.AskLongAsync(
                store, user, RequireLock, (client, token) => client.PurgeLeftBehindAsync(user, request.Move, token), stop);
        }

        return result;
    }

    /// <summary>Does the slow part of replacing the copy in a move back, or refuses. Deletes nothing.</summary>
    public Task PrepareAsync(string move, CancellationToken stop) =>
        AskGateAsync((client, token) => client.PrepareAsync(user, move, token), stop);

    public async Task<bool> HasGateAsync(CancellationToken stop) =>
        await clients.AskAsync(store, client => client.CopiesAsync(user, stop)) is not null;

    private async Task<DeletionResult> AskGateAsync(
        Func<StoreMoveClient, CancellationToken, Task<DeletionResult>> ask, CancellationToken stop)
    {
        try
        {
            var result = await clients.AskLongAsync(store, user, RequireLock, ask, stop);
            await ReportAsync(result.Files, notes, SetAside);
            if (result.Damaged > 0)
            {
                await notes.WriteLineAsync($"Damaged in the old copy of {user} at {store.Id}: {result.Damaged} messages.");
            }

            return result;
        }
        catch (MoveException refusal) when (refusal.InnerException is StoreMoveException { Code: RefusalCodes.Parted })
        {
            throw Parted();
        }
    }

    /// <summary>For a store without a gate: sets aside on this machine what the live mail lacks.</summary>
    public async Task<DeletionResult> SetAsideHereAsync(LiveMail live, bool isDryRun, bool refusesParted, CancellationToken stop)
    {
        var head = await clients.AskAsync(store, client => new StoreMailReader(client, user).HeadAsync(stop));
        var size = await clients.AskAsync(store, client => new StoreMailReader(client, user).WeighAsync(stop));
        var copy = await clients.AskAsync(store, client => new StoreMailReader(client, user).DigestAsync(stop));
        var comparison = new CopyComparison(copy.Folders, live);
        var missing = FindMissing(copy, comparison, refusesParted);
        var scripts = comparison.Missing(head.Scripts ?? UserScripts.None);
        var result = new DeletionResult(size.Messages, size.Octets, missing.Count + scripts.Texts.Count, 0, []);
        if (isDryRun || result.SetAside == 0)
        {
            return result;
        }

        if (SetAside is null)
        {
            throw NeedsUpgrade();
        }

        IAsyncEnumerable<MailItem> Read(StoreMoveClient client) => new StoreMailReader(client, user)
            .ReadAsync(head with { Scripts = scripts }, (folder, uid) => missing.Contains((folder, uid)), stop);
        var file = await SetAside.WriteAsync(user, store.Id, SetAsideCauses.Unexplained, clients.ReadAsync(store, Read, stop), stop);
        if (file is null || file.Messages != missing.Count)
        {
            throw NeedsUpgrade();
        }

        await ReportAsync([file], notes, SetAside);
        return result with { Files = [file] };
    }

    private HashSet<(string Folder, uint Uid)> FindMissing(LiveMail copy, CopyComparison comparison, bool refusesParted)
    {
        HashSet<(string Folder, uint Uid)> missing = [];
        foreach (var folder in copy.Folders)
        {
            var absence = comparison.Explain(folder);
            foreach (var (uid, digest) in folder.Messages.Where(message => !comparison.Has(message.Value)))
            {
                if (digest == 0)
                {
                    throw NeedsUpgrade();
                }

                if (absence == Absence.Parted && refusesParted)
                {
                    throw Parted();
                }

                missing.Add((folder.Name, uid));
            }
        }

        return missing;
    }

    private MoveException NeedsUpgrade() =>
        new($"{store.Id} is an older version, which cannot set aside damaged or missing mail of {user}. Upgrade it first.");

    private MoveException Parted() => new(
        $"The old copy of {user} at {store.Id} has mail that the live mailbox lacks, and may never have had. "
        + $"Bring it over with '{MergeCommand(user, store.Id)}', then repeat the command.")
    {
        Cause = MoveCauses.Parted,
    };
}
