namespace MailProxy.Store.Engine.Changes;

internal static class ChangeFlags
{
    /// <summary>
    /// Changes the flags of messages. If a message already has the wanted flags, its mod-sequence stays the same, because other sessions need not be notified.
    /// Messages whose mod-sequence is above <paramref name="unchangedSince"/> are skipped. Returns the UIDs of the skipped messages, in ascending order.
    /// </summary>
    public static IReadOnlyList<uint> Apply(
        CommitGroup group,
        MailboxState mailbox,
        IReadOnlyList<uint> uids,
        FlagChange change,
        MessageFlags flags,
        ImmutableArray<string> keywords,
        ulong? unchangedSince,
        int maxKeywords)
    {
        mailbox.MustExist();
        List<uint> left = [];
        List<StoredMessage> changed = [];
        foreach (var uid in uids.Distinct().Order())
        {
            if (mailbox.FindPending(uid, group.Database) is not { } message)
            {
                continue;
            }

            if (message.Entry.ModSeq > unchangedSince)
            {
                left.Add(uid);
                continue;
            }

            (var newFlags, var newKeywords) = Combine(message.Entry, change, flags, keywords);
            Keywords.CheckCount(newKeywords.Length, maxKeywords);
            if (newFlags != message.Entry.Flags || !newKeywords.AsSpan().SequenceEqual(message.Entry.Keywords.AsSpan()))
            {
                changed.Add(message with { Entry = message.Entry with { Flags = newFlags, Keywords = newKeywords } });
            }
        }

        if (changed.Count > 0)
        {
            group.Touch(mailbox);
            group.NoteChanged(Copies.ChangedRows.OfFlags(mailbox.Id));
            var sequence = mailbox.NextModSeq();
            foreach (var message in changed)
            {
                mailbox.SetPending(message.Entry.Uid, message with { Entry = message.Entry with { ModSeq = sequence } });
            }
        }

        return left;
    }

    private static (MessageFlags Flags, ImmutableArray<string> Keywords) Combine(
        MessageEntry entry, FlagChange change, MessageFlags flags, ImmutableArray<string> keywords) => change switch
        {
            FlagChange.Replace => (flags, keywords),
            FlagChange.Add => (entry.Flags | flags, Keywords.Union(entry.Keywords, keywords)),
            FlagChange.Remove => (entry.Flags & ~flags, Keywords.Except(entry.Keywords, keywords)),
            _ => throw new ArgumentOutOfRangeException(nameof(change)),
        };
}
