using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Changes;

internal static class AddMessages
{
    /// <summary>
    /// Delivers a message to the INBOX of each user, and creates the mailboxes of new users. Returns the users who already had the message and therefore did
    /// not get it again.
    /// </summary>
    /// <param name="placed">The target mailboxes that Sieve scripts have chosen, by user. A user without an entry gets the message in INBOX.</param>
    public static IReadOnlyList<string> Deliver(
        CommitGroup group, MessageDraft draft, IReadOnlyList<UserState> all, DeliveryId? id, DateTimeOffset now, Archive.ArchiveIndex? archive = null,
        Dictionary<string, IReadOnlyList<FilingTarget>>? placed = null)
    {
        List<UserState> users = [.. all.Where(user => id is null || !group.Deliveries.IsRepeat(user.Name, id))];

        // All hard links are made first, because only this step can fail.
        List<(UserState User, FilingTarget Place, ulong Link)> copies = new(users.Count);
        foreach (var user in users)
        {
            foreach (var place in placed?.GetValueOrDefault(user.Name) ?? FilingTarget.Inbox)
            {
                copies.Add((user, place, group.AddLink(draft)));
            }
        }

        archive?.Add(group, draft, users.ConvertAll(user => user.Name));
        foreach ((var user, var place, var link) in copies)
        {
            ChangeNames.EnsureUser(group, user);
            var mailbox = place.Open(group, user);
            Add(group, mailbox, link, new MessageEntry(0, 0, place.Flags, place.Keywords, now, draft.Size), mailbox.NextModSeq());
            group.SetStructure(link, draft.StructureRecord);
        }

        // The delivery is recorded for all users, even for those who were skipped because they already had the message. The new record
        // says that no further repeat is expected (IsAwaited = false). So if the same message arrives once more, it is delivered.
        foreach (var user in id is null ? [] : all)
        {
            group.Deliveries.Record(user.Name, id!, isDropped: users.Count < all.Count && !users.Contains(user));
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
    /// <param name="keptUid">The UID that an imported message keeps. It must be UIDNEXT or higher.</param>
    public static uint Add(CommitGroup group, MailboxState mailbox, ulong link, MessageEntry entry, ulong modSeq, uint? keptUid = null)
    {
        group.Touch(mailbox);
        var uid = keptUid ?? mailbox.PendingCounters.FreeUid;
        mailbox.PendingCounters = mailbox.PendingCounters with { UidNext = checked(uid + 1) };
        mailbox.AddPendingUsage(1, entry.Size);
        mailbox.SetPending(uid, new(entry with { Uid = uid, ModSeq = modSeq }, link));
        return uid;
    }
}
