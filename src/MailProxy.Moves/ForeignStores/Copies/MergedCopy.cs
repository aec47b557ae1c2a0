namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Marks a mailbox as an old copy after the live one has got all of its mail. <c>user serve</c> undoes that.</summary>
internal static class MergedCopy
{
    /// <param name="into">The live mailbox's INBOX after the merge.</param>
    /// <exception cref="MoveException">The stores see the same files, so the mark would show in the live mailbox.</exception>
    public static async Task MarkAsync(
        OldCopy old, Account live, InboxCounters into, IEnumerable<Script> scripts, MoveContext context, TextWriter notes, CancellationToken stop)
    {
        var wasLive = old.Mailbox.Mark is null;
        if (wasLive)
        {
            // Nothing is deleted, so the caches of NFS are not waited for.
            await new TwoCopies(old.Account, live, context, notes).ProveForMirrorAsync(old.Mailbox, waits: false, stop);
        }

        // The UIDs were not copied, so a new record has no watermarks. Mail that has come since the merge read it is late.
        var record = old.Record ?? new(new(), isListed: true);
        record.AddSettled(old.Mail.Where(record.IsLate).ToList());
        record.AddCopied(scripts);
        record.MergedInto = into;
        await old.MarkAsync(record, old.Since ?? context.Time.GetUtcNow(), stop);
        if (wasLive)
        {
            var whose = old.Account.Name == live.Name ? "" : $" of {old.Account.Name}";
            await notes.WriteLineAsync($"The mail{whose} at {old.Account.Node.Id} is an old copy now.");
        }
    }
}
