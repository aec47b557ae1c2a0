using MailProxy.Moves.ForeignStores;
using MailProxy.Testing.Mistakes;

namespace MailProxy.Moves.Tests.Mistakes;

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
        if (verb is Verb.RenameFolder or Verb.DeleteFolder or Verb.Subscribe or Verb.Share or Verb.Annotate)
        {
            return store.Disk.Has(user, use.Folder) && ChangeFolder(store, use, deleting);
        }

        if (verb == Verb.WriteScript)
        {
            var texts = store.Disk[user].Scripts.Texts;
            deleting(texts.GetValueOrDefault(use.ScriptName, ""));
            store.Disk[user] = store.Disk[user] with { Scripts = new(texts.SetItem(use.ScriptName, Letters.Script(use.Id)), use.ScriptName) };
            return true;
        }

        var folder = store.Open(user, use.Folder);
        if (use.AddsMail)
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

    public static IReadOnlyList<Fact>? View(MemoryStore store, string user)
    {
        var stored = store.Disk[user];
        if (stored.Fence is not null || stored.Stage is not null)
        {
            return null;
        }

        List<Fact> facts = [.. stored.Subscriptions.Select(name => new Fact(Aspect.Subscriptions, name))];
        facts.AddRange(stored.Scripts.Texts.SelectMany(script => Fact.OfScript(script.Key, script.Value, script.Key == stored.Scripts.Active)));
        foreach (var (name, folder) in stored.Folders)
        {
            facts.Add(new(Aspect.Folders, name));
            facts.AddRange(folder.SharedWith is { } colleague ? [new(Aspect.Rights, name, "", colleague)] : []);
            foreach (var (uid, message) in folder.Messages)
            {
                facts.AddRange(Fact.OfMessage(name, message.Content, $"{folder.UidValidity}.{uid}", message.Flags.Split(' '), message.Date));
                facts.AddRange(name == "INBOX" ? [new(Aspect.Uidls, name, "", store.UidlOf(user, folder.UidValidity, uid))] : []);
            }
        }

        return facts;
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

    // No double has annotations, and a reference store has no rights.
    private static bool ChangeFolder(MemoryStore store, Use use, Action<string> deleting)
    {
        var (verb, user, _) = use.Step;
        var folder = store.Disk[user, use.Folder];
        var subscribed = store.Disk[user].Subscriptions;
        switch (verb)
        {
            case Verb.RenameFolder:
                store.Disk.Delete(user, use.Folder);
                store.Disk[user, use.NewName] = folder;
                subscribed = subscribed.Contains(use.Folder) ? subscribed.Remove(use.Folder).Add(use.NewName) : subscribed;
                break;
            case Verb.DeleteFolder:
                deleting(TextOf([folder], null));
                store.Disk.DeleteAndLog(user, use.Folder);
                subscribed = subscribed.Remove(use.Folder);
                break;
            case Verb.Subscribe:
                subscribed = subscribed.SymmetricExcept([use.Folder]);
                break;
            case Verb.Share when store is not MemoryReferenceStore:
                store.Disk[user, use.Folder] = folder with { SharedWith = folder.SharedWith is null ? Testing.Mistakes.Use.Colleague : null };
                break;
            default:
                return false;
        }

        store.Disk[user] = store.Disk[user] with { Subscriptions = subscribed };
        return true;
    }

    private static string TextOf(IEnumerable<StoredFolder> folders, UserScripts? scripts) => string.Concat(
        folders.SelectMany(folder => folder.Messages.Values).Select(message => message.Content).Concat(scripts?.Texts.Values ?? []));
}
