using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Repair;

/// <summary>Imports the items that only set-aside mail has.</summary>
internal static class PutBackRows
{
    /// <summary>Sets the flags of each message that was changed later where the item comes from than here.</summary>
    public static Task FlagsAsync(StoreParts parts, FlagsItem item, CancellationToken stop) => parts.ChangeUserAsync(
        item.User,
        (group, user) =>
        {
            group.MustServe(user.Name);
            if (user.PendingMailboxes.Values.FirstOrDefault(node => node.Mailbox?.UidValidity == item.UidValidity)?.Mailbox is not { } mailbox)
            {
                return false;
            }

            // The stored mod-sequence is compared. The one that clients see may have been raised without a change.
            var later = item.Messages.Where(one => group.Database.Get(StoreTable.Messages, StoreKeys.Message(mailbox.Id, one.Uid)) is { } row
                && StoreRecords.ReadMessage(one.Uid, row).Entry is var own && (own.Size, own.InternalDate) == (one.Size, one.InternalDate)
                && own.ModSeq < one.ModSeq)
                .Select(one => (one, Keywords.From(one.Keywords, ushort.MaxValue))).ToList();
            foreach ((var one, var keywords) in later)
            {
                ChangeFlags.Apply(group, mailbox, [one.Uid], FlagChange.Replace, one.Flags, keywords, null, ushort.MaxValue);
            }

            return true;
        },
        stop);

    /// <summary>Adds a message to the archive, unless the user's archive has one of the same millisecond and size.</summary>
    public static async Task ArchivedAsync(StoreEngine engine, ArchivedItem item, CancellationToken stop)
    {
        var (parts, user) = (engine.Parts, CanonicalUser.Require(item.User!));
        if (parts.Archive.Search(user, item.Time, item.Time.AddMilliseconds(1)).Any(entry => entry.Size == item.Size))
        {
            return;
        }

        await using var draft = await MailImport.ReceiveAsync(engine, item, stop);
        await parts.SubmitAsync(
            draft,
            links: 2,
            null,
            group =>
            {
                var entry = new ArchiveEntry(user, item.Time.ToUnixTimeMilliseconds(), group.AddLink(draft), draft.Size);
                group.SetStructure(entry.Link, draft.StructureRecord);
                group.SetRow(StoreTable.Archive, entry.UserKey, entry.Value);
                group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.ByAge), []);
                group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.Waiting), parts.Options.Archive.Target == ArchiveTarget.S3 ? [] : null);
                return true;
            },
            stop);
    }
}
