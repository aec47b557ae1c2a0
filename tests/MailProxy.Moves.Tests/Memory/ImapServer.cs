using MailProxy.Moves.ForeignStores;
using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>The part of IMAP that movers use. As at a Dovecot, the INBOX is always listed, and the first look creates it.</summary>
internal sealed class ImapServer(MemoryStore store) : LineServer(store)
{
    private const string Done = "OK Done.";
    private const string Missing = "NO [NONEXISTENT] No such folder.";

    private readonly HashSet<string> _seen = [];
    private SelectedFolder? _selected;

    protected override string Greeting => "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] ready";

    private string Capabilities => $"CAPABILITY IMAP4rev1 ID NAMESPACE UIDPLUS ACL{(Store.HasModSeqs ? " CONDSTORE" : "")}";

    private string SecondNamespace => Store.UnlistedPrefix is { } prefix ? $"(\"{prefix}\" \"{Store.Separator}\")" : "";

    protected override string Describe(string line) => line.Split(' ', 2)[^1];

    protected override void Run(string command)
    {
        if (_selected is { IsGone: true })
        {
            throw new IOException("The selected folder was deleted");
        }

        var parts = command.Split(' ', 2);
        Say($"{parts[0]} {Answer(WordsOf(parts[^1]))}");
    }

    private string Answer(string[] words) => words switch
    {
        ["AUTHENTICATE", "PLAIN", var response] => TryLogIn(response) ? $"OK [{Capabilities}] Hello." : "NO [UNAVAILABLE] Not now.",
        ["LOGOUT"] => LogOut(),
        _ when User.Length == 0 => "BAD Log in first.",
        ["NOOP"] => Done,
        ["CAPABILITY"] => Tell(Capabilities),
        ["ID", "NIL"] => Tell(Store is MemoryDovecot ? "ID (\"name\" \"Dovecot\")" : "ID NIL"),
        ["NAMESPACE"] => Tell($"NAMESPACE ((\"{Store.Prefix}\" \"{Store.Separator}\"){SecondNamespace}) NIL NIL"),
        ["LIST", "", "*"] => List(path => !IsInSecondNamespace(path)),
        ["LIST", "", var pattern] when pattern == $"{Store.UnlistedPrefix}*" => List(IsInSecondNamespace),
        ["LSUB", "", "*"] => ListSubscribed(),
        ["STATUS", var name, ['(', .. var items, ')']] => Status(name, items),
        ["SELECT", var name] => Select(name, isReadOnly: false),
        ["EXAMINE", var name] => Select(name, isReadOnly: true),
        ["CREATE", _] when Store.RefusesNewFolders => "NO [NOPERM] Permission denied.",
        ["CREATE", var name] => Create(name),
        ["DELETE", var name] => Delete(name),
        ["RENAME", var name, var other] => Rename(name, other),
        ["SUBSCRIBE", var name] => Subscribe(name),
        ["UNSUBSCRIBE", var name] => Unsubscribe(name),
        ["GETACL", var name] => TellRights(name),
        ["SETACL" or "DELETEACL", ..] when Store.RefusesRights => "NO [NOPERM] Permission denied.",
        ["SETACL", var name, var colleague, _] => Share(name, colleague),
        ["DELETEACL", var name, _] => Share(name, colleague: null),
        ["APPEND", ..] when Store.IsOverQuota => "NO [OVERQUOTA] The mailbox is full.",
        ["APPEND", var name, ['(', .. var flags, ')'], var date, var content] => Append(name, flags, date, content),
        _ when _selected is null => "BAD Unknown command, or no folder is selected.",
        ["UID", "SEARCH", "UID", _, "BODY", DamageSearch.Keyword] => Tell("SEARCH"),
        ["UID", _, var uids, ..] when !SelectedFolder.IsUidSet(uids) => "BAD Invalid UIDs.",
        ["UID", "FETCH", var uids, ['(', .. var items, ')']] => _selected.Fetch(uids, items.Split(' '), Say),
        ["UID", "STORE", var uids, "+FLAGS.SILENT", ['(', .. var flags, ')']] => _selected.ChangeFlags(uids, flags, adds: true),
        ["UID", "STORE", var uids, "-FLAGS.SILENT", ['(', .. var flags, ')']] => _selected.ChangeFlags(uids, flags, adds: false),
        ["UID", "STORE", var uids, "FLAGS.SILENT", ['(', .. var flags, ')']] => _selected.ReplaceFlags(uids, flags),
        ["UID", "EXPUNGE", var uids] => _selected.Expunge(uids),
        ["CLOSE"] => Close(_selected),
        _ => "BAD Unknown command.",
    };

    private string Tell(string data)
    {
        Say($"* {data}");
        return Done;
    }

    private string NameOf(string path) =>
        path == "INBOX" ? path : Literal(Store.Prefix + ImapModifiedUtf7.Encode(path.Replace('/', Store.Separator)));

    private string? PathOf(string name)
    {
        if (name == "INBOX")
        {
            Store.Open(User, name);
            return name;
        }

        if (!name.StartsWith(Store.Prefix, StringComparison.Ordinal)
            || !ImapModifiedUtf7.TryDecode(Encoding.Latin1.GetBytes(name[Store.Prefix.Length..]), out var path))
        {
            return null;
        }

        return path.Replace(Store.Separator, '/');
    }

    private string OwnerOf(string path) => Store.OwnerOf(User, path);

    private string? Find(string name) => PathOf(name) is { } path && Store.Disk.Has(OwnerOf(path), path) ? path : null;

    private bool IsInSecondNamespace(string path) => Store.UnlistedPrefix is { } prefix && path.StartsWith(prefix, StringComparison.Ordinal);

    private string List(Func<string, bool> isShown)
    {
        var folders = Store.Disk[User].Folders;
        var paths = folders.Keys.Union(["INBOX", .. Store.Disk[MemoryStore.Public].Folders.Keys]).Where(isShown).ToList();
        foreach (var parent in paths.SelectMany(MailboxName.Parents).Except(paths))
        {
            Tell($"LIST (\\Noselect) \"{Store.Separator}\" {NameOf(parent)}");
        }

        foreach (var path in paths.Except(Store.Unlisted))
        {
            var use = folders.GetValueOrDefault(path) is { Use: not SpecialUse.None } folder ? $"\\{folder.Use}" : "";
            Tell($"LIST ({use}) \"{Store.Separator}\" {NameOf(path)}");
        }

        return Done;
    }

    private string ListSubscribed()
    {
        foreach (var path in Store.Disk[User].Subscriptions)
        {
            Tell($"LSUB () \"{Store.Separator}\" {NameOf(path)}");
        }

        return Done;
    }

    private string Status(string name, string items)
    {
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        Store.Renumber(OwnerOf(path), path);
        var folder = Store.Disk[OwnerOf(path), path];
        if (Store.ChangesUidValidity && folder.Settled == 0 && _seen.Add(path))
        {
            folder = folder with { UidValidity = Store.Network.NextNumber() };
            Store.Disk[OwnerOf(path), path] = folder;
        }

        var values = Array.ConvertAll(items.Split(' '), item => item switch
        {
            "MESSAGES" => $"{item} {folder.Messages.Count}",
            "UIDVALIDITY" => $"{item} {folder.UidValidity}",
            "UIDNEXT" => $"{item} {folder.UidNext}",
            "HIGHESTMODSEQ" when Store.HasModSeqs => $"{item} {folder.HighestModSeq}",
            "X-GUID" when Store is MemoryDovecot => $"{item} {folder.Id:x32}",
            _ => "",
        });
        return values.Contains("") ? "BAD Unknown item." : Tell($"STATUS {NameOf(path)} ({string.Join(' ', values)})");
    }

    private string Select(string name, bool isReadOnly)
    {
        _selected = null;
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        Store.Renumber(OwnerOf(path), path);
        _selected = new(Store, OwnerOf(path), path, isReadOnly);
        var folder = Store.Disk[OwnerOf(path), path];
        if (Store.SettlesAtSelect && !isReadOnly)
        {
            Store.Disk[OwnerOf(path), path] = folder with { Settled = folder.UidNext };
        }

        Tell($"{folder.Messages.Count} EXISTS");
        Tell($"OK [UIDVALIDITY {folder.UidValidity}] Valid.");
        return Tell($"OK [UIDNEXT {folder.UidNext}] Next.");
    }

    private string Create(string name)
    {
        if (PathOf(name) is not { } path)
        {
            return "NO [CANNOT] Invalid name.";
        }

        if (Store.Disk.Has(OwnerOf(path), path))
        {
            return "NO [ALREADYEXISTS] The folder exists.";
        }

        // Dovecot creates the INBOX with the first other folder.
        Store.Open(User, "INBOX");
        Store.Open(OwnerOf(path), path);
        return Done;
    }

    private string Delete(string name)
    {
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        if (path == "INBOX")
        {
            return "NO The INBOX cannot be deleted.";
        }

        Store.Disk.DeleteAndLog(OwnerOf(path), path);
        return Done;
    }

    private string Rename(string name, string other)
    {
        if (Find(name) is not { } path || PathOf(other) is not { } next)
        {
            return Missing;
        }

        if (path == "INBOX" || Store.Disk.Has(User, next) || OwnerOf(path) != User || OwnerOf(next) != User)
        {
            return "NO [CANNOT] The name is taken, or in another namespace.";
        }

        foreach (var (below, folder) in Store.Disk[User].Folders.Where(one => $"{one.Key}/".StartsWith($"{path}/", StringComparison.Ordinal)))
        {
            Store.Disk.Delete(User, below);
            Store.Disk[User, next + below[path.Length..]] = folder;
        }

        return Done;
    }

    private string Subscribe(string name)
    {
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        Store.Disk[User] = Store.Disk[User] with { Subscriptions = Store.Disk[User].Subscriptions.Add(path) };
        return Done;
    }

    private string Unsubscribe(string name)
    {
        Store.Disk[User] = Store.Disk[User] with { Subscriptions = Store.Disk[User].Subscriptions.Remove(PathOf(name) ?? "") };
        return Done;
    }

    private string Share(string name, string? colleague)
    {
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        Store.Disk[User, path] = Store.Disk[User, path] with { SharedWith = colleague };
        return Done;
    }

    private string TellRights(string name)
    {
        if (Find(name) is not { } path)
        {
            return Missing;
        }

        var others = Store.Disk[OwnerOf(path), path].SharedWith is { } colleague ? $" {colleague} lrwsti" : "";
        return Tell($"ACL {NameOf(path)} {User} lrwstipekxa{others}");
    }

    private string Append(string name, string flags, string date, string content)
    {
        var reader = new ImapArgumentReader(Encoding.Latin1.GetBytes($"\"{date}\""));
        if (!ImapDate.TryReadDateTime(ref reader, out var time) || flags.Contains(@"\Recent", StringComparison.Ordinal))
        {
            return "BAD Invalid date or flags.";
        }

        if (Find(name) is not { } path)
        {
            return "NO [TRYCREATE] No such folder.";
        }

        if (content.Length == 0)
        {
            return "NO The message is empty.";
        }

        var message = new StoredMessage(Store.Network.NextNumber(), content, StoredMessage.Sorted(flags), time);
        Store.Disk[OwnerOf(path), path] = Store.Disk[OwnerOf(path), path].Append(message);
        return Done;
    }

    // RFC 9051 6.4.1: CLOSE expunges all messages with \Deleted, whoever has flagged them.
    private string Close(SelectedFolder selected)
    {
        _selected = null;
        return selected.Expunge("1:*");
    }

    private string LogOut()
    {
        HasEnded = true;
        return Tell("BYE Bye.");
    }
}
