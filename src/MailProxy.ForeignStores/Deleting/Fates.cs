namespace MailProxy.ForeignStores.Deleting;

/// <summary>Guesses each <see cref="Fate"/>. Whatever the guess, a message is set aside before it is deleted.</summary>
/// <param name="record">Null if the copy has none.</param>
internal sealed class Fates(Mailbox live, CopyRecord? record)
{
    private readonly Dictionary<string, (uint UidNext, HashSet<uint> Uids, IReadOnlyList<uint> Skipped)?> _originals = [];

    /// <summary>True if a pass may have copied mail since the record was made.</summary>
    public bool IsRecordBehind { get; init; }

    /// <summary>True if the routes lead to an old copy. What that lacks was purged, or came later.</summary>
    public bool IsRouteOutdated { get; init; }

    public Fate Of(Mail mail)
    {
        if (mail.Digest == 0)
        {
            return Fate.Unreadable;
        }

        if (IsRouteOutdated)
        {
            return Fate.NeverThere;
        }

        var original = OriginalOf(mail.Folder);
        if (original?.Skipped.Contains(mail.Uid) == true)
        {
            // This may be the last copy that can be read.
            return Fate.Unsure;
        }

        var isExpunged = original is { } folder && mail.Uid < folder.UidNext && !folder.Uids.Contains(mail.Uid);
        if (record is null || record.IsLate(mail))
        {
            var mayBeCopy = record is null || IsRecordBehind;
            return mayBeCopy && isExpunged ? Fate.Unsure : Fate.NeverThere;
        }

        var mark = record.Marks.Of(mail.Folder);
        if (record.Marks.HasInbox && !record.Marks.IsContinuedBy(live.Inbox))
        {
            return Fate.Lost;
        }

        // A folder that is gone has no counters that could tell. Late mail has got a UID that is not recorded.
        if (original is null || mail.Uid >= mark)
        {
            return Fate.Unsure;
        }

        if (original.Value.UidNext < mark)
        {
            return Fate.Lost;
        }

        if (!record.WasCopied(mail))
        {
            return Fate.Unsure;
        }

        return isExpunged ? Fate.Deleted : Fate.Lost;
    }

    public Fate Of(Script script)
    {
        // An INBOX that never had mail is continued by any other, also by that of an empty disk.
        var isContinued = record is not null && live.Inbox is { } inbox && record.Marks.Find(inbox) <= inbox.UidNext;
        return isContinued && !IsRouteOutdated && record!.WasCopied(script) ? Fate.Deleted : Fate.Unsure;
    }

    private (uint UidNext, HashSet<uint> Uids, IReadOnlyList<uint> Skipped)? OriginalOf(Folder copy)
    {
        if (!_originals.TryGetValue(copy.Name, out var original))
        {
            if (FolderPlan.CopyOf(copy, live) is { } folder && folder.UidValidity == copy.UidValidity)
            {
                original = (folder.UidNext, [.. folder.Messages.Select(message => message.Uid)], folder.Skipped);
            }

            _originals[copy.Name] = original;
        }

        return original;
    }
}
