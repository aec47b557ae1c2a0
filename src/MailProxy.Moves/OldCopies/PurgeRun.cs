using MailProxy.Moves.Bulk;

namespace MailProxy.Moves.OldCopies;

/// <summary>Runs <c>user purge</c> or <c>stores purge</c>. A copy that cannot be purged does not stop the others.</summary>
internal sealed class PurgeRun(MoveContext context, bool isDryRun, PurgeReport report)
{
    private readonly UserPurge _purge = new(context, report.CopierOutput);

    /// <param name="from">Null for every store but the user's.</param>
    /// <returns>True if all that was asked for is done.</returns>
    public async Task<bool> OfUserAsync(string name, string? from, CancellationToken stop)
    {
        await StartAsync(stop);
        var user = (await context.FindUserAsync(name, stop)).Name;
        var live = await _purge.FindLiveAsync(user, null, stop);
        List<string> stores = from is null
            ? [.. context.Router.Stores.Select(store => store.Id).Where(id => id != live.Store.Id).Order(StringComparer.Ordinal)]
            : [context.RequireOldStore(from).Id];
        if (!isDryRun && (from is null || from == live.Store.Id) && _purge.HasUnverified(user, live.Store.Id))
        {
            // The move that brought the user here could not verify what it had saved.
            stores.Remove(live.Store.Id);
            await TryAsync(user, live.Store.Id, () => _purge.ReleaseAsync(user, live.Store.Id, stop));
        }

        var leftOut = stores.Intersect(BlindSpots.LeftOutOf(context)).ToList();
        foreach (var store in stores.Except(leftOut))
        {
            // Only a store that the operator names may be offline.
            await TryAsync(user, store, () => PurgeAsync(user, from ?? context.RequireStore(store).Id, _ => true, stop));
        }

        string[] advice = from is null && report.HasFailures ? ["To ask only one store, add --from STORE."] : [];
        return report.End([.. leftOut.Select(BlindSpots.NoteOf), .. advice]);
    }

    /// <param name="age">Zero for all copies, also those of unknown age.</param>
    /// <param name="file">A file with the only users to look at, or null.</param>
    /// <returns>True if all that was asked for is done.</returns>
    public async Task<bool> OfStoreAsync(string store, TimeSpan age, string? file, int parallel, CancellationToken stop)
    {
        await StartAsync(stop);
        var node = context.RequireOldStore(store);
        if (!StoreKinds.HasMailboxes(node))
        {
            return report.End([BlindSpots.NoteOf(store)]);
        }

        await UnmergedServers.RequireNoneAsync(context, store, stop);
        var remarks = new List<string>();
        var listed = file is null ? null : (await ListedUsers.ReadNamesAsync(file, stop)).ToDictionary(name => name.Name, StringComparer.Ordinal);
        var users = listed is null ? await ListAsync(node, remarks, stop) : [.. listed.Keys];
        var latest = context.Time.GetUtcNow() - age;
        bool IsDue(OldCopyFacts facts) => age == TimeSpan.Zero || facts.Since <= latest;

        report.Expect(users.Count);
        var options = new ParallelOptions { MaxDegreeOfParallelism = parallel, CancellationToken = stop };
        await Parallel.ForEachAsync(users, options, async (name, cancel) =>
        {
            if (context.Saved.Alarm is not null)
            {
                return;
            }

            var user = listed is null ? name : null;
            if (listed?[name] is { } entry)
            {
                var shown = entry.IsPrintable ? name : ListedUsers.Describe(entry);
                await TryAsync(shown, store, async () => user = await ListedUsers.FindAsync(context, entry, cancel));
            }

            if (user is not null)
            {
                await TryAsync(user, store, () => LookAtAsync(user, node, IsDue, cancel));
            }

            report.Looked();
        });
        if (context.Saved.Alarm is not null)
        {
            remarks.Add("The purge has stopped, because the stores may share files.");
        }

        return report.End(remarks);
    }

    private async Task StartAsync(CancellationToken stop)
    {
        await context.StartAsync(stop);
        if (!isDryRun)
        {
            await context.SetAside.ForgetGoneAsync(stop);
        }
    }

    // After a killed purge the store may list the user no more, and the saved file still waits to be released.
    private async Task<IReadOnlyList<string>> ListAsync(StoreNode store, List<string> remarks, CancellationToken stop)
    {
        var owners = await CopyOwners.ListAsync(context, store, [], stop);
        remarks.AddRange(owners.Remarks);
        return [.. owners.Users.Union(context.Saved.ListUnverifiedUsers(store.Id), StringComparer.Ordinal)];
    }

    // This only spares most users the lock. UserPurge asks everything again.
    private async Task LookAtAsync(string user, StoreNode store, Func<OldCopyFacts, bool> isDue, CancellationToken stop)
    {
        if (ConsulKey.NameProblem(user) is { } problem)
        {
            throw new MoveException($"This name cannot be a key in Consul: {problem}.");
        }

        var route = await FreshRoute.FindAsync(context, user, stop);
        var isArriving = route?.Pin is { Move: not null } pin && pin.Moving == store.Id;
        if ((route?.Store == store.Id || isArriving) && StoreKinds.Of(store) != StoreKind.Reference)
        {
            return;
        }

        var facts = await _purge.FindAsync(user, store.Id, stop);
        if (facts is null && !_purge.HasUnverified(user, store.Id))
        {
            return;
        }

        if (await context.RereadAsync(user, stop) is null)
        {
            throw new MoveException(
                $"The directory knows no user {user}, so this mail may be the only copy. See: mailproxy locate {ShellWord.Of(user)}");
        }

        if (facts is null || isDue(facts))
        {
            await PurgeAsync(user, store.Id, isDue, stop);
        }
        else
        {
            report.Kept(facts);
        }
    }

    private async Task PurgeAsync(string user, string store, Func<OldCopyFacts, bool> isDue, CancellationToken stop)
    {
        if (await _purge.RunAsync(user, store, isDue, isDryRun, stop) is { } result)
        {
            report.Purged(user, store, result);
        }
    }

    private async Task TryAsync(string user, string store, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (MoveException exception)
        {
            report.Failed(new(user, store, exception.Message) { Cause = exception.Cause ?? MoveCauses.Other });
        }
    }
}
