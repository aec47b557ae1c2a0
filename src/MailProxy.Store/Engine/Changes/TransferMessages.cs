namespace MailProxy.Store.Engine.Changes;

/// <summary>Carries out the commands COPY, MOVE and EXPUNGE.</summary>
internal static class TransferMessages
{
    /// <summary>Copies messages. Each copy gets its own hard link to the message's file.</summary>
    public static CopyResult? Copy(CommitGroup group, Quotas quotas, UserState user, MailboxState source, IReadOnlyList<uint> uids, string targetName)
    {
        source.MustExist();
        if (Target(user, targetName) is not { } target)
        {
            return null;
        }

        var found = Find(group, source, uids);
        quotas.MustHaveRoom(group, user, new(found.Count, found.Sum(message => message.Entry.Size)));
        ulong[] links = [.. found.Select(message => group.CopyLink(message.Link))];
        return Add(group, target, found, links);
    }

    /// <summary>Moves messages. Each message keeps its hard link.</summary>
    public static CopyResult? Move(CommitGroup group, UserState user, MailboxState source, IReadOnlyList<uint> uids, string targetName)
    {
        source.MustExist();
        return Target(user, targetName) is { } target ? Move(group, source, uids, target) : null;
    }

    public static CopyResult Move(CommitGroup group, MailboxState source, IReadOnlyList<uint> uids, MailboxState target)
    {
        var found = Find(group, source, uids);
        var result = Add(group, target, found, [.. found.Select(message => message.Link)]);
        Remove(group, source, found);
        group.NoteChanged(Copies.ChangedRows.OfFlags(target.Id));
        return result;
    }

    /// <summary>Removes messages. Returns the UIDs of the removed messages, in ascending order.</summary>
    public static IReadOnlyList<uint> Expunge(CommitGroup group, MailboxState mailbox, IReadOnlyList<uint> uids)
    {
        mailbox.MustExist();
        var found = Find(group, mailbox, uids);
        found.ForEach(message => group.ReleaseLink(message.Link));
        Remove(group, mailbox, found);
        return [.. found.Select(message => message.Entry.Uid)];
    }

    private static MailboxState? Target(UserState user, string name)
        => user.PendingMailboxes.TryGetValue(name, out var node) ? node.Mailbox : null;

    private static List<StoredMessage> Find(CommitGroup group, MailboxState mailbox, IReadOnlyList<uint> uids)
    {
        List<StoredMessage> found = [];
        foreach (var uid in uids.Distinct().Order())
        {
            if (mailbox.FindPending(uid, group.Database) is { } message)
            {
                found.Add(message);
            }
        }

        return found;
    }

    private static CopyResult Add(CommitGroup group, MailboxState target, List<StoredMessage> messages, ulong[] links)
    {
        List<(uint, uint)> pairs = new(messages.Count);
        if (messages.Count > 0)
        {
            var sequence = target.NextModSeq();
            for (var i = 0; i < links.Length; i++)
            {
                var entry = messages[i].Entry with { Saved = group.Seconds };
                pairs.Add((entry.Uid, AddMessages.Add(group, target, links[i], entry, sequence)));
            }
        }

        return new(target.UidValidity, pairs);
    }

    private static void Remove(CommitGroup group, MailboxState mailbox, List<StoredMessage> messages)
    {
        if (messages.Count == 0)
        {
            return;
        }

        // An expunge raises HIGHESTMODSEQ like any other change (RFC 7162 3.1.2.2).
        group.Touch(mailbox);
        mailbox.NextModSeq();
        mailbox.AddPendingUsage(-messages.Count, -messages.Sum(message => message.Entry.Size));
        messages.ForEach(message => mailbox.SetPending(message.Entry.Uid, null));
    }
}
