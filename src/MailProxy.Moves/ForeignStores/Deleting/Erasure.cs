namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>Sets all mail of a closed account aside, and deletes it. No other store is relied on.</summary>
internal static class Erasure
{
    /// <param name="user">The canonical name.</param>
    public static async Task<PurgeResult> RunAsync(
        MoveContext context, string user, OldCopy copy, LockCheck requireLock, TextWriter notes, CancellationToken stop)
    {
        var setAside = new SetAsideWriter(context, user, copy.Account, notes);
        var gate = new DeletionGate(copy.Account, twoCopies: null, setAside, requireLock);
        var emptying = new Emptying(copy.Account, gate, "erase again");
        await emptying.LeaveSharedFoldersAsync(copy.Mailbox, user, notes, stop);

        var review = await Review.ForErasureAsync(copy, stop);
        var going = review.Missing.FindAll(mail => !emptying.Stays(copy.Mailbox, mail.Folder));
        await gate.PrepareErasureAsync(review, going, stop);
        if (review.CopyScripts.All.Count > 0)
        {
            var kept = await copy.Account.BySieveAsync(sieve => gate.DeleteScriptsAsync(sieve, Scripts.None, _ => true, stop), stop);
            emptying.Left.AddRange(kept.Select(script => $"the Sieve script '{PrintableText.Of(script.Name)}' has just changed, and stays"));
        }

        await emptying.DeleteMailAsync(review, stop);
        if (copy.Account.Doveadm is not null)
        {
            await DeletionGate.FreeExpungedAsync(copy.Account, stop);
        }

        if (emptying.Left.Count == 0 && copy.Mailbox.Mark is not null)
        {
            await copy.UnmarkAsync(stop);
        }

        var deleted = emptying.Deleted.FindAll(copy.IsUsers);
        var saved = setAside.Files.Sum(file => file.Messages + file.Scripts);
        return new(deleted.Count, deleted.Sum(mail => mail.Message.Size), 0, saved, setAside.Files, emptying.Left);
    }
}
