using System.IO.Enumeration;
using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests.Memory;

/// <summary><c>doveadm sync -1 -R</c>: merges the source into the target.</summary>
/// <param name="isNative">False if the target reads by IMAP, which tells neither GUIDs, logs nor Sieve scripts.</param>
internal sealed class DovecotSync(MemoryStore source, MemoryDovecot target, string user, bool isNative)
{
    public const int TemporaryFailure = 75;

    /// <summary>New messages with this keyword are not copied.</summary>
    public string? SkippedKeyword { get; init; }

    /// <summary>Returns the exit code.</summary>
    /// <param name="excluded">Masks of the folders that are left alone.</param>
    public int Run(string[] excluded)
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
        foreach (var (name, copy) in target.Disk[user].Folders.Where(one => isNative && IsIncluded(one.Key)))
        {
            FollowLog(name, copy, original);
        }

        foreach (var (name, folder) in original.Folders.Where(one => IsIncluded(one.Key)))
        {
            if (Merge(name, folder) is not 0 and var exit)
            {
                return exit;
            }
        }

        var present = target.Disk[user];
        target.Disk[user] = present with
        {
            Subscriptions = present.Subscriptions.Union(original.Subscriptions),
            Scripts = isNative ? original.Scripts : present.Scripts,
        };
        return 0;
    }

    private void FollowLog(string name, StoredFolder copy, StoredUser original)
    {
        var now = original.Folders.FirstOrDefault(one => one.Value.Id == copy.Id).Key;
        if (now is null && name != "INBOX" && original.DeletedFolders.Contains(copy.Id))
        {
            target.Disk.DeleteAndLog(user, name);
        }
        else if (now is not null && !target.Disk.Has(user, now))
        {
            target.Disk.Delete(user, name);
            target.Disk[user, now] = copy;
        }
    }

    // imapc makes a folder's GUID of its name.
    private ulong IdOf(string name, StoredFolder folder) => isNative ? folder.Id : name.Aggregate(1UL << 40, (id, letter) => (id * 131) + letter);

    private int Merge(string name, StoredFolder folder)
    {
        var copy = target.Disk[user].Folders.GetValueOrDefault(name);
        if (copy is null && target.Disk[user].DeletedFolders.Contains(IdOf(name, folder)))
        {
            return 0;
        }

        copy = (copy ?? new(0, folder.UidValidity)) with { Id = IdOf(name, folder) };
        if ((folder.Messages.Count, folder.UidValidity).CompareTo((copy.Messages.Count, copy.UidValidity)) > 0)
        {
            copy = copy with { UidValidity = folder.UidValidity };
        }
        else if (isNative)
        {
            source.Disk[user, name] = source.Disk[user, name] with { UidValidity = copy.UidValidity };
        }

        var common = LastCommonUid(folder, copy);
        copy = copy.Expunge(copy.Messages.Keys.Where(uid => uid <= common && !folder.Messages.ContainsKey(uid)));
        var wanted = folder.Messages.Where(one => one.Key > common && !one.Value.Flags.Split(' ').Contains(SkippedKeyword)).ToList();
        if (wanted.Exists(one => source.IsDamaged(one.Value)))
        {
            target.Disk[user, name] = copy;
            return TemporaryFailure;
        }

        copy = AddNew(MergeFlags(folder, copy, common), folder, wanted, common);
        target.Disk[user, name] = copy with { HighestModSeq = Math.Max(copy.HighestModSeq, folder.HighestModSeq) };
        return 0;
    }

    // The real one also goes by its logs, and so takes more of the source's flags.
    private static StoredFolder MergeFlags(StoredFolder folder, StoredFolder copy, uint common)
    {
        foreach (var (uid, message) in folder.Messages.Where(one => one.Key <= common && one.Value.ModSeq > copy.Messages.GetValueOrDefault(one.Key)?.ModSeq))
        {
            copy = copy with { Messages = copy.Messages.SetItem(uid, copy.Messages[uid] with { Flags = message.Flags, ModSeq = message.ModSeq }) };
        }

        return copy;
    }

    // A message gets a new UID if the other store has given its own out.
    private StoredFolder AddNew(StoredFolder copy, StoredFolder folder, List<KeyValuePair<uint, StoredMessage>> wanted, uint common)
    {
        var same = wanted.Where(one => IsSame(one.Value, copy.Messages.GetValueOrDefault(one.Key))).Select(one => one.Key).ToHashSet();
        var own = copy.Messages.Where(one => one.Key > common && one.Key < folder.UidNext && !same.Contains(one.Key)).ToList();
        var coming = wanted.Where(one => !same.Contains(one.Key))
            .Select(one => KeyValuePair.Create(one.Key, isNative ? one.Value : one.Value with { Guid = target.Network.NextNumber() }))
            .ToLookup(one => one.Key >= copy.UidNext);
        copy = copy.Expunge(own.Select(one => one.Key));
        copy = copy with { Messages = copy.Messages.AddRange(coming[true]), UidNext = Math.Max(copy.UidNext, folder.UidNext) };
        return own.Concat(coming[false]).OrderBy(one => one.Key).Aggregate(copy, (all, one) => all.Append(one.Value));
    }

    private uint LastCommonUid(StoredFolder folder, StoredFolder copy)
    {
        uint common = 0;
        foreach (var uid in folder.Messages.Keys.Union(isNative ? folder.Expunged.Keys : []).Order())
        {
            var (message, other) = (folder.Messages.GetValueOrDefault(uid), copy.Messages.GetValueOrDefault(uid));
            var guid = message?.Guid ?? folder.Expunged[uid];
            var isSame = isNative ? (other?.Guid ?? copy.Expunged.GetValueOrDefault(uid)) == guid : IsSame(message!, other);
            if (isSame)
            {
                common = uid;
            }
            else if (other is not null)
            {
                break;
            }
        }

        return common;
    }

    private bool IsSame(StoredMessage message, StoredMessage? other) => isNative ? other?.Guid == message.Guid : other?.Header == message.Header;
}
