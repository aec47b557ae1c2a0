namespace MailProxy.Store.Engine.Transfer;

/// <summary>Gives a mailbox the UIDVALIDITY and the counters of the mailbox that is imported into it.</summary>
internal static class ImportedNumbers
{
    public static bool TakeUidValidity(CommitGroup group, UserState user, string name, uint uidValidity)
    {
        group.MustServe(user.Name);

        // No two mailboxes of a user may have the same UIDVALIDITY, because MAILBOXID is made from it. If another mailbox already has the imported value but
        // has never had a message, that other mailbox gets a new UIDVALIDITY.
        var twins = user.PendingMailboxes.Where(pair => pair.Value.Mailbox?.UidValidity == uidValidity).ToList();
        if (uidValidity == 0 || !IsUnused(user.PendingMailboxes.GetValueOrDefault(name)) || twins.Exists(twin => twin.Key == name || !IsUnused(twin.Value)))
        {
            return false;
        }

        group.RaiseUidValidity(uidValidity);
        group.Touch(user);
        twins.ForEach(twin => Renew(twin.Key, null));
        Renew(name, uidValidity);
        return true;

        static bool IsUnused(MailboxNode? node) => node is { Mailbox.PendingCounters.UidNext: 1 };

        void Renew(string unused, uint? value)
        {
            var node = user.PendingMailboxes[unused];
            group.ReleaseMailbox(node.Mailbox!);
            user.SetPending(unused, node with { Mailbox = group.NewMailbox(value) });
        }
    }

    // The source's mailbox has lived on after it was copied, so clients may know later numbers. The floor is set before the first message comes, because new
    // mail may arrive at any moment.
    public static bool SkipNumbers(CommitGroup group, MailboxState? mailbox, MailboxItem source, uint floor, ulong modSeq)
    {
        if (mailbox?.UidValidity != source.UidValidity || mailbox.PendingCounters is var own && own.UidNext > 1 && own.UidNext >= source.UidNext
            && own.HighestModSeq >= (source.HighestModSeq ?? 0))
        {
            return false;
        }

        mailbox.CountPending(group);
        group.Touch(mailbox);
        own = mailbox.PendingCounters;
        mailbox.PendingCounters = own with { UidFloor = Math.Max(own.UidFloor, floor), HighestModSeq = Math.Max(own.HighestModSeq + 1, modSeq) };
        return true;
    }
}
