using MailProxy.Testing.Mistakes;

namespace MailProxy.ForeignStores.Tests.Mistakes;

/// <summary>What users, backups and the oracle do with the mail of a store in memory.</summary>
internal static class MemoryMail
{
    // As docs/store-repair.md says for a restore.
    private const uint SkippedUids = 100_000;

    public static bool Use(MemoryStore store, Use use, Action<string> deleting)
    {
        var (verb, user, _) = use.Step;
        if (!store.Admit(user))
        {
            return false;
        }

        store.Open(user, "INBOX");
        if (verb == Verb.WriteScript)
        {
            var texts = store.Disk[user].Scripts.Texts;
            deleting(texts.GetValueOrDefault(use.ScriptName, ""));
            store.Disk[user] = store.Disk[user] with { Scripts = new(texts.SetItem(use.ScriptName, Letters.Script(use.Id)), use.ScriptName) };
            return true;
        }

        var folder = store.Open(user, use.Folder);
        if (verb is Verb.Deliver or Verb.File)
        {
            var date = verb == Verb.File ? Letters.Date : DateTimeOffset.FromUnixTimeSeconds(store.Network.Time.GetUtcNow().ToUnixTimeSeconds());
            store.Disk[user, use.Folder] = folder.Append(new(store.Network.NextNumber(), Letters.Message(use.Id), "", date));
            return true;
        }

        foreach (var (uid, message) in use.Choose([.. folder.Messages]))
        {
            if (verb == Verb.Read)
            {
                store.Flag(user, uid, "\\Seen", use.Folder);
            }
            else
            {
                deleting(message.Content);
                store.Expunge(user, uid, use.Folder);
            }
        }

        return true;
    }

    public static IEnumerable<Find> Look(MemoryStore store, string user)
    {
        var stored = store.Disk[user == Site.Everybody ? MemoryStore.Public : user];
        var way = stored is { Fence: null, Stage: null } ? Way.Login : Way.Merge;
        var text = TextOf(stored.Folders.Values, stored.Scripts);
        if (stored.Stage is { } stage)
        {
            text += TextOf(stage.Folders.Values.Concat(stage.Displaced.Select(one => one.Folder)), stage.Head?.Scripts);
        }

        var setAside =
            from one in stored.SetAside
            from find in Letters.FindsIn(Encoding.Latin1.GetString(one.Tar), user, store.Id, Way.SetAside)
            select find with { File = one.File.Name };
        return Letters.FindsIn(text, user, store.Id, way).Concat(setAside);
    }

    /// <summary>A reference store's backup has only the users whom it serves. That of another store lacks the log of changes.</summary>
    public static void Restore(MemoryStore store, ImmutableSortedDictionary<string, StoredUser> backup)
    {
        store.PutBack(backup.Clear());
        var skip = store is MemoryReferenceStore ? SkippedUids : 0;
        foreach (var (user, stored) in backup.Where(user => user.Value.Fence is null))
        {
            store.Disk[user] = new() { Subscriptions = stored.Subscriptions, Scripts = stored.Scripts, Uidls = stored.Uidls };
            foreach (var (name, folder) in stored.Folders)
            {
                store.Disk[user, name] = folder with { Expunged = [], UidNext = folder.UidNext + skip, HighestModSeq = folder.HighestModSeq + skip };
            }
        }
    }

    private static string TextOf(IEnumerable<StoredFolder> folders, UserScripts? scripts) => string.Concat(
        folders.SelectMany(folder => folder.Messages.Values).Select(message => message.Content).Concat(scripts?.Texts.Values ?? []));
}
