namespace MailProxy.Moves.OldCopies;

/// <summary>One user's old copy at a reference store. The store compares it with the live mail, and sets aside what that lacks.</summary>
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

    public Task<DeletionResult> PurgeAsync(DeletionRequest request, CancellationToken stop) =>
        AskGateAsync((client, token) => client.PurgeLeftBehindAsync(user, request, token), stop);

    /// <summary>Does the slow part of replacing the copy in a move back, or refuses. Deletes nothing.</summary>
    public Task PrepareAsync(string move, CancellationToken stop) =>
        AskGateAsync((client, token) => client.PrepareAsync(user, move, token), stop);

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

    private MoveException Parted() => new(
        $"The old copy of {user} at {store.Id} has mail that the live mailbox lacks, and may never have had. "
        + $"Bring it over with '{MergeCommand(user, store.Id)}', then repeat the command.")
    {
        Cause = MoveCauses.Parted,
    };
}
