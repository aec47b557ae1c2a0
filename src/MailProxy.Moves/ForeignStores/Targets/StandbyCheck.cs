namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>
/// A Dovecot's standby remembers which UIDs, folders and scripts were deleted. If a mirror brings these back at the serving
/// server, the next replication deletes them again, after the move has ended. The mirror cannot repair the standby too,
/// because nothing stops the replicator meanwhile.
/// </summary>
internal static class StandbyCheck
{
    /// <summary>Returns sentences without the last full stop if the replication could undo a mirror, or null.</summary>
    public static async Task<string?> FindObstacleAsync(Review review, CancellationToken stop)
    {
        var target = review.Copy.Account;
        if (!StoreKinds.HasStandby(target.Node) || !await WouldRestoreAsync(review, stop))
        {
            return null;
        }

        return $"{target.Node.Id} has a standby, and its old copy of {target.Name} was purged or has other mail under the same UIDs. "
            + "The replication would delete the moved mail. Rename the user's home on both servers, and repeat the command: "
            + "docs/standby.md#moving-a-user-back";
    }

    private static async Task<bool> WouldRestoreAsync(Review review, CancellationToken stop)
    {
        // A complete purge leaves the mark without its record.
        if (review.Copy is { Mailbox.Mark: not null, Record: null })
        {
            return true;
        }

        if (review.LiveMailbox.WithoutMark().Folders.Any(folder => WouldRestore(review, folder)))
        {
            return true;
        }

        // A purge deletes the scripts first.
        var scripts = await review.Live.ReadScriptsAsync(stop) ?? Scripts.None;
        return review.Copy.Account.HasSieve
            && scripts.All.Any(script => review.Copy.Record?.WasCopied(script) == true && !review.CopyScripts.Has(script));
    }

    private static bool WouldRestore(Review review, Folder live)
    {
        var copy = review.Copy.Mailbox;
        var folder = FolderPlan.CopyOf(live, copy);
        if (folder?.UidValidity == live.UidValidity)
        {
            return !Conflicts.Continues(review, live, folder);
        }

        if (live.Name == "INBOX")
        {
            return folder is { UidNext: > 1 };
        }

        // A folder that the user has renamed keeps its UIDVALIDITY.
        var wasCopied = review.Copy.Record?.Marks.Find(live) is not null;
        return wasCopied && !copy.Folders.Any(other => other.UidValidity == live.UidValidity && HasSameUids(review, live, other));
    }

    // The review has read the contents of a renamed folder at both stores. A message that could not be read equals no other.
    private static bool HasSameUids(Review review, Folder live, Folder copy)
    {
        var copied = review.GoingIn(copy).Where(mail => mail.Digest != 0).ToDictionary(mail => mail.Uid, mail => mail.Digest);
        var common = review.PresentIn(live).Where(mail => mail.Uid < copy.UidNext);
        return copy.UidNext <= live.UidNext && common.All(mail => copied.TryGetValue(mail.Uid, out var digest) && digest == mail.Digest);
    }
}
