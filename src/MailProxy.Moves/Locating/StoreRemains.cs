using MailProxy.Moves.Bulk;

namespace MailProxy.Moves.Locating;

/// <summary>Finds the mail that a store still has when all its users have left, and that would go with its disks.</summary>
internal static class StoreRemains
{
    // A login may create a mailbox, so only a few are tried of users whom the store is not known to have had.
    private const int GuessedUsers = 3;

    /// <summary>Returns a text with the remedy for each kind of such mail, also if the store does not tell.</summary>
    /// <param name="formerUsers">Users who are known to have lived there.</param>
    /// <param name="isRemoval">True counts also the set-aside mail that its users have most likely deleted.</param>
    public static async Task<IReadOnlyList<string>> FindAsync(
        MoveContext context, StoreNode store, IEnumerable<string> formerUsers, bool isRemoval, CancellationToken stop)
    {
        List<string?> found = [await UnmergedServers.DescribeAsync(context, store.Id, stop)];
        try
        {
            if (StoreKinds.MayHavePublicFolders(store))
            {
                found.Add(await FindPublicFoldersAsync(context, store, formerUsers, stop));
            }
            else if (context.CopiesAt(store) is ReferenceCopies reference)
            {
                found.Add(await FindSetAsideAsync(reference, isRemoval, stop));
            }
        }
        catch (MoveException exception)
        {
            found.Add(
                $"It is not known whether {store.Id} has mail that belongs to no user: {exception.Message.TrimEnd('.')}. "
                + "Solve that and repeat the command, or look there yourself.");
        }

        return [.. found.OfType<string>()];
    }

    private static async Task<string?> FindPublicFoldersAsync(
        MoveContext context, StoreNode store, IEnumerable<string> formerUsers, CancellationToken stop)
    {
        var listed = await context.Foreign.ListUsersAsync(context, store, stop) ?? [];
        var users = (await new ResidentJudge(context).SpellAsync(listed, stop)).OfType<string>().Union(formerUsers).ToList();
        if (users.Count == 0)
        {
            users.AddRange((await context.ListDirectoryAsync(stop) ?? []).Take(GuessedUsers));
        }

        var folders = await context.Foreign.ListUncopiedPublicFoldersAsync(context, store, users, stop);
        return folders.Count == 0
            ? null
            : $"Only {store.Id} has this mail in public folders: {PublicFolder.Describe(folders)}. Copy it: docs/moving-in.md#public-folders.";
    }

    private static async Task<string?> FindSetAsideAsync(ReferenceCopies store, bool isRemoval, CancellationToken stop)
    {
        var count = (await store.ListSetAsideAsync(stop)).Count(file => isRemoval || file.IsDoubtful);
        return count == 0
            ? null
            : $"{store.Store.Id} keeps {count} set-aside files that may have the last copy of mail. "
                + "Restore or delete them; 'mailproxy set-aside' lists them.";
    }
}
