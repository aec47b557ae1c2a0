using System.IO.Enumeration;

namespace MailProxy.ForeignStores.Tests.Memory;

/// <summary><c>doveadm backup -R</c>: makes the target a mirror of the source, and deletes whatever is in the way.</summary>
/// <param name="isNative">False if the target reads by IMAP, which tells neither GUIDs nor Sieve scripts.</param>
internal sealed class DovecotBackup(MemoryStore source, MemoryDovecot target, string user, bool isNative)
{
    public const int CannotDelete = 65;
    public const int TemporaryFailure = 75;

    /// <summary>New messages with this keyword are not copied.</summary>
    public string? SkippedKeyword { get; init; }

    /// <summary><c>doveadm sync -1 -R -m INBOX</c>, which takes over the source's ids instead of deleting the folder.</summary>
    public int SyncUnusedInbox()
    {
        if (target.Open(user, "INBOX").UidNext > 1)
        {
            throw new NotSupportedException("The Dovecot in memory has no model of a sync into an INBOX that has had mail.");
        }

        target.Disk.Delete(user, "INBOX");
        return Mirror("INBOX", source.Open(user, "INBOX"), isFull: true);
    }

    /// <summary>Returns the exit code.</summary>
    /// <param name="excluded">Masks of the folders that are left alone.</param>
    public int Run(bool isFull, string[] excluded)
    {
        bool IsIncluded(string name) => !excluded.Any(mask => FileSystemName.MatchesSimpleExpression(mask, name, false));
        source.Open(user, "INBOX");
        foreach (var path in source.Disk[user].Folders.Keys)
        {
            source.Renumber(user, path);
        }

        // By IMAP, the public folders look like the user's own.
        var original = source.Disk[user];
        if (!isNative)
        {
            original = original with { Folders = original.Folders.SetItems(source.Disk[MemoryStore.Public].Folders.Remove("INBOX")) };
        }

        // Dovecot compares the trees of folders first, and then the messages of each folder.
        foreach (var (name, copy) in target.Disk[user].Folders.Where(one => IsIncluded(one.Key)))
        {
            if (!CanContinue(original.Folders.GetValueOrDefault(name), copy) && !TryDelete(name))
            {
                return CannotDelete;
            }
        }

        foreach (var (name, folder) in original.Folders.Where(one => IsIncluded(one.Key)))
        {
            if (Mirror(name, folder, isFull) is not 0 and var exit)
            {
                return exit;
            }
        }

        var present = target.Disk[user];
        target.Disk[user] = present with { Subscriptions = original.Subscriptions, Scripts = isNative ? original.Scripts : present.Scripts };
        return 0;
    }

    private bool CanContinue(StoredFolder? folder, StoredFolder copy) =>
        folder?.UidValidity == copy.UidValidity && folder.UidNext >= copy.UidNext && (!isNative || folder.Id == copy.Id);

    private int Mirror(string name, StoredFolder folder, bool isFull)
    {
        var copy = target.Disk[user].Folders.GetValueOrDefault(name);
        if (copy is not null && !isFull && CountersOf(copy) == CountersOf(folder))
        {
            return 0;
        }

        copy ??= new(isNative ? folder.Id : target.Network.NextNumber(), folder.UidValidity);
        if (Contradicts(folder, copy))
        {
            // Only the next backup copies the folder again.
            return TryDelete(name) ? TemporaryFailure : CannotDelete;
        }

        copy = copy.Expunge(copy.Messages.Keys.Except(folder.Messages.Keys));
        foreach (var (uid, message) in folder.Messages)
        {
            if (!copy.Messages.TryGetValue(uid, out var kept))
            {
                if (IsSkipped(message))
                {
                    continue;
                }

                if (source.IsDamaged(message))
                {
                    return TemporaryFailure;
                }

                kept = isNative ? message : message with { Guid = target.Network.NextNumber() };
            }

            copy = copy with { Messages = copy.Messages.SetItem(uid, kept with { Flags = message.Flags, ModSeq = message.ModSeq }) };
        }

        target.Disk[user, name] = copy with { UidNext = folder.UidNext, HighestModSeq = Math.Max(copy.HighestModSeq, folder.HighestModSeq) };
        return 0;
    }

    private bool IsSkipped(StoredMessage message) => message.Flags.Split(' ').Contains(SkippedKeyword);

    private static (uint, ulong, int) CountersOf(StoredFolder folder) => (folder.UidNext, folder.HighestModSeq, folder.Messages.Count);

    // True if a UID that the copy has given out stands for another message there, or for none.
    private bool Contradicts(StoredFolder folder, StoredFolder copy)
    {
        foreach (var (uid, message) in folder.Messages.Where(one => one.Key < copy.UidNext))
        {
            var other = copy.Messages.GetValueOrDefault(uid);
            var isSame = isNative ? other?.Guid == message.Guid : other?.Header == message.Header;
            if (!isSame && !IsSkipped(message))
            {
                return true;
            }
        }

        return isNative && folder.Expunged.Any(gone => copy.Messages.TryGetValue(gone.Key, out var other) && other.Guid != gone.Value);
    }

    // Dovecot finds that it cannot delete a Maildir's INBOX only after it has expunged all mail there.
    private bool TryDelete(string name)
    {
        if (name == "INBOX" && target.IsMaildir)
        {
            var inbox = target.Disk[user, name];
            target.Disk[user, name] = inbox.Expunge(inbox.Messages.Keys);
            return false;
        }

        target.Disk.Delete(user, name);
        return true;
    }
}
