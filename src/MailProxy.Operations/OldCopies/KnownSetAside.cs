using MailProxy.MoveApi;
using MailProxy.Moves.Ledger;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary>A node's memory of the set-aside files, for <c>status</c>, which the console and monitoring ask for all the time.</summary>
internal sealed class KnownSetAside
{
    // With many stores, the list is kept for longer, so that a node asks about ten stores a second at most.
    private static readonly TimeSpan FreshForEachStore = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(7);

    private volatile Memory? _last;

    /// <summary>Leaves out the stores that are down, for those are problems of their own.</summary>
    public async Task<SetAsideState> ReadAsync(OperationCall call, CancellationToken stop)
    {
        if (call.Cluster.Proxies.Consul is not { } consul)
        {
            return SetAsideState.None;
        }

        if (_last is { } last && call.Cluster.Time.GetElapsedTime(last.ReadAt) < FreshForEachStore * last.Stores)
        {
            return last.State;
        }

        await using var context = call.Cluster.OpenMoves(call.Operator);
        var stores = (await consul.StoresAsync(stop)).Select(store => store.Node).OfType<StoreNode>().ToList();
        List<SetAsideGap> gaps = [];
        async Task<List<SetAsideFile>> ListAsync()
        {
            var search = await SetAsideSearch.RunAsync(context, stores.Where(store => store.State != StoreState.Offline), Patience, stop);

            // A monitoring user may not read this machine's folder, but Consul names its files too.
            gaps = [.. search.Gaps.Where(gap => !gap.IsDenied)];
            return [.. search.Files.Select(found => found.File)];
        }

        var files = await ListAsync();
        var abandoned = await FindAbandonedAsync(call, context, files, stop);
        if (abandoned.Count > 0)
        {
            // A command may have released its file and ended since the files were listed.
            files = await ListAsync();
            var unverified = files.Where(IsUnverified).Select(file => file.Name).ToHashSet();
            abandoned.RemoveAll(one => !unverified.Contains(one.File.Name));
        }

        var state = new SetAsideState(files, abandoned)
        {
            Gaps = [.. gaps.Select(gap => (stores.Exists(store => store.Id == gap.Place) ? gap.Place : "", gap.Sentence))],
        };
        _last = new(state, stores.Count, call.Cluster.Time.GetTimestamp());
        return state;
    }

    private static bool IsUnverified(SetAsideFile file) => file.NeedsDecision && file.Cause == SetAsideCauses.Unverified;

    private static async Task<List<AbandonedFile>> FindAbandonedAsync(
        OperationCall call, MoveContext context, List<SetAsideFile> files, CancellationToken stop)
    {
        if (!files.Exists(IsUnverified))
        {
            return [];
        }

        var moves = (await context.Moves.ListAsync(stop)).ToLookup(listing => listing.Move.User);
        var isLocked = await new LockedMail(call.Cluster.Settings.Consul, context.Time).ReadAsync(stop);
        return
        [
            .. from file in files.Where(IsUnverified)
               where !isLocked(file.User) && !moves[file.User].Any(move => move.IsDriven)
               select new AbandonedFile(file, moves.Contains(file.User)),
        ];
    }

    private sealed record Memory(SetAsideState State, int Stores, long ReadAt);
}

/// <summary>The set-aside files as <c>status</c> needs them.</summary>
internal sealed record SetAsideState(IReadOnlyList<SetAsideFile> Files, IReadOnlyList<AbandonedFile> Abandoned)
{
    public static SetAsideState None { get; } = new([], []);

    /// <summary>The places whose files are missing here. The store is empty if the place is none.</summary>
    public IReadOnlyList<(string Store, string Sentence)> Gaps { get; init; } = [];
}

/// <summary>An unverified set-aside file of a user on whom no command works.</summary>
/// <param name="IsMoving">True if the user has an interrupted move.</param>
internal sealed record AbandonedFile(SetAsideFile File, bool IsMoving);
