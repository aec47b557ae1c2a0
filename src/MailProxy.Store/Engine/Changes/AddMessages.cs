namespace MailProxy.Store.Engine.Changes;

internal static class AddMessages
{
    /// <summary>
    /// Delivers a message to the INBOX of each user, and creates the mailboxes of new users. Returns the users who already had the message and therefore did
    /// not get it again.
    /// </summary>
    public static IReadOnlyList<string> Deliver(
        CommitGroup group, MessageDraft draft, IReadOnlyList<UserState> all, DeliveryId? id, DateTimeOffset now, Archive.ArchiveIndex? archive = null)
    {
        List<UserState> users = [.. all.Where(user => id is null || group.Deliveries.Find(user.Name, id.Digest) is not { IsAwaited: true })];

        // All hard links are made first, because only this step can fail.
        ulong[] links = [.. users.Select(_ => group.AddLink(draft))];
        archive?.Add(group, draft, users.ConvertAll(user => user.Name));
        var entry = new MessageEntry(0, 0, MessageFlags.None, [], now, draft.Size);
        for (var i = 0; i < links.Length; i++)
        {
            ChangeNames.EnsureUser(group, users[i]);
            var inbox = users[i].PendingMailboxes[MailboxName.Inbox].Mailbox!;
            Add(group, inbox, links[i], entry, inbox.NextModSeq());
            group.SetStructure(links[i], draft.StructureRecord);
        }

        // The delivery is recorded for all users, with IsAwaited = false. If a user already had the message, this one repeat was skipped. If an equal message
        // comes after it, the user gets that message.
        foreach (var user in id is null ? [] : all)
        {
            group.Deliveries.Add(user.Name, id!);
        }

        return users.Count == all.Count ? [] : [.. all.Except(users).Select(user => user.Name)];
    }

    public static List<uint> Append(CommitGroup group, List<MessageDraft> drafts, MailboxState mailbox, List<MessageEntry> entries, Action archive)
    {
        mailbox.MustExist();
        var links = drafts.ConvertAll(group.AddLink);
        archive();
        var modSeq = mailbox.NextModSeq();
        List<uint> uids = [];
        for (var i = 0; i < links.Count; i++)
        {
            group.SetStructure(links[i], drafts[i].StructureRecord);
            uids.Add(Add(group, mailbox, links[i], entries[i] with { Saved = group.Seconds }, modSeq));
        }

        return uids;
    }

    /// <summary>Adds a message to a mailbox, and returns its new UID. The UID and mod-sequence of the given entry are ignored.</summary>
    public static uint Add(CommitGroup group, MailboxState mailbox, ulong link, MessageEntry entry, ulong modSeq)
    {
        group.Touch(mailbox);
        var uid = mailbox.PendingCounters.UidNext;
        mailbox.PendingCounters = mailbox.PendingCounters with { UidNext = checked(uid + 1) };
        mailbox.AddPendingUsage(1, entry.Size);
        mailbox.SetPending(uid, new(entry with { Uid = uid, ModSeq = modSeq }, link));
        return uid;
    }
}
