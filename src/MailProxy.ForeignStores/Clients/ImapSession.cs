using MailProxy.Protocols.Imap;
using static MailProxy.ForeignStores.Clients.ImapClient;

namespace MailProxy.ForeignStores.Clients;

/// <summary>A move's IMAP session at one store. Every method throws <see cref="MoveException"/> if the store refuses or does not answer.</summary>
internal sealed class ImapSession(ImapClient imap) : IAsyncDisposable
{
    private const int MaxFolders = 100_000;

    // Most messages have one of a few sets of flags, so each text is kept once.
    private readonly Dictionary<string, string> _flags = [];

    public ImapClient Imap => imap;

    /// <summary>Sorts flags, so that two stores' texts can be compared.</summary>
    public static string FlagsOf(IEnumerable<string> flags) =>
        string.Join(' ', flags.Where(flag => !flag.Equals(@"\Recent", StringComparison.OrdinalIgnoreCase)).Order(StringComparer.OrdinalIgnoreCase));

    public static bool IsSelectable(ImapData flags) => !flags.Has(@"\Noselect") && !flags.Has(@"\NonExistent");

    public static DateTimeOffset DateOf(ImapData items)
    {
        var reader = new ImapArgumentReader(Encoding.Latin1.GetBytes($"\"{items.ValueOf("INTERNALDATE")}\""));
        return ImapDate.TryReadDateTime(ref reader, out var date) ? date : throw new MoveException($"UID {items.ValueOf("UID")} has no valid date");
    }

    /// <summary>Lists the user's own folders and their messages.</summary>
    /// <param name="withMessages">False to read only names and counters.</param>
    public async Task<Mailbox> ReadAsync(bool withMessages, CancellationToken stop)
    {
        var hasModSeqs = false;
        await imap.RunAsync("CAPABILITY", "CAPABILITY", data => hasModSeqs = data.Any(word => word.Is("CONDSTORE") || word.Is("QRESYNC")), stop);

        var (spaces, own) = await ReadNamespacesAsync(stop);
        var prefixes = spaces.SelectMany(list => list.Items).Where(space => space.Items.Count > 1).Select(space => space.Items[0].Text).ToList();

        // Returns the prefix of a folder's namespace, or null if the folder is the user's own.
        string? SpaceOf(string name)
        {
            var space = prefixes.Where(prefix => prefix.Length > 0 && (name.StartsWith(prefix, StringComparison.Ordinal) || name == prefix[..^1]))
                .MaxBy(prefix => prefix.Length) ?? "";
            return name == "INBOX" || (space == own && name.Length > own.Length) ? null : space;
        }

        var listed = await ListAsync("LIST", stop);
        var separator = listed.Find(line => line.Separator.Length == 1 && SpaceOf(line.Name) is null).Separator?[0] ?? '/';
        string PathOf(string name) => name == "INBOX" ? name : string.Join('/', ImapModifiedUtf7.DecodeLoosely(Encoding.Latin1.GetBytes(name[own.Length..]))
            .Split(separator).Select(level => level.Replace('/', '_')));

        var folders = new List<Folder>();
        var selectable = listed.Where(line => IsSelectable(line.Flags)).DistinctBy(line => line.Name).ToList();
        foreach (var (flags, _, name) in selectable.Where(line => SpaceOf(line.Name) is null))
        {
            if (await ReadAsync(name, PathOf(name), hasModSeqs, withMessages, stop) is { } folder)
            {
                folders.Add(folder with { SpecialUse = Enum.GetValues<SpecialUse>().FirstOrDefault(use => flags.Has($"\\{use}")) });
            }
        }

        var subscribed = (await ListAsync("LSUB", stop)).Where(line => !line.Flags.Has(@"\Noselect") && SpaceOf(line.Name) is null);
        var foreign = selectable.Select(line => SpaceOf(line.Name)).OfType<string>().Distinct().ToList();
        return foreign.Find(prefix => spaces[0].Items.Any(space => space.Items is [var text, ..] && text.Text == prefix)
            && !prefix.Contains("virtual", StringComparison.OrdinalIgnoreCase)) is { } second
            ? throw new MoveException($"the user has folders in a second personal namespace, '{PrintableText.Of(second)}', which only --via can copy")
            : new(own, separator, folders, [.. subscribed.Select(line => PathOf(line.Name)).Distinct()], foreign);
    }

    /// <summary>Returns how the store names folders, and opens none.</summary>
    public async Task<(string Prefix, char Separator)> ReadNamingAsync(CancellationToken stop) =>
        ((await ReadNamespacesAsync(stop)).Own, (await ListAsync("LIST", stop)).Find(line => line.Name == "INBOX").Separator is [var one] ? one : '/');

    /// <summary>Opens a folder without the right to change it.</summary>
    public async Task ExamineAsync(Folder folder, CancellationToken stop) => Require(await imap.RunAsync($"EXAMINE {Quote(folder.Name)}", stop), folder.Path);

    /// <summary>Returns a message of the open folder, or null if it is gone.</summary>
    public async Task<(byte[] Content, DateTimeOffset Date)?> FetchAsync(uint uid, CancellationToken stop)
    {
        byte[] content = [];
        DateTimeOffset? date = null;
        Require(
            await imap.FetchAsync(
                uid.ToString(CultureInfo.InvariantCulture), length => Task.FromResult<Stream>(new MemoryStream(content = new byte[length])),
                items => Task.FromResult(date = DateOf(items)), stop),
            $"UID {uid}");
        return date is null ? null : (content, date.Value);
    }

    /// <summary>Deletes the messages that were listed, and the folder if nothing else is in it. Returns false if newer mail stays.</summary>
    public async Task<bool> DeleteAsync(Folder folder, CancellationToken stop)
    {
        if (folder.Messages.Count > 0)
        {
            var uids = string.Create(CultureInfo.InvariantCulture, $"1:{folder.Messages[^1].Uid}");
            foreach (var command in new[] { $"SELECT {Quote(folder.Name)}", $@"UID STORE {uids} +FLAGS.SILENT (\Deleted)", $"UID EXPUNGE {uids}", "CLOSE" })
            {
                Require(await imap.RunAsync(command, stop), folder.Path);
            }
        }

        if ((await StatusAsync(folder.Name, "MESSAGES", stop))?.NumberOf("MESSAGES") > 0)
        {
            return false;
        }

        // A store may refuse to delete a folder, as Dovecot does with one that it creates by itself. The folder is empty.
        await (folder.Name == "INBOX" ? Task.CompletedTask : imap.RunAsync($"DELETE {Quote(folder.Name)}", stop));
        return true;
    }

    public ValueTask DisposeAsync() => imap.DisposeAsync();

    // RFC 2342 5: the first list has the user's namespaces, the others those of other users and of shared folders.
    public async Task<(ImapData[] Spaces, string Own)> ReadNamespacesAsync(CancellationToken stop)
    {
        ImapData[] spaces = [];
        await imap.RunAsync("NAMESPACE", "NAMESPACE", data => spaces = data, stop);
        var personal = spaces.Take(1).SelectMany(list => list.Items).Where(space => space.Items.Count > 1).Select(space => space.Items[0].Text).ToList();
        return (spaces, personal.Contains("") ? "" : personal.FirstOrDefault(""));
    }

    public async Task<List<(ImapData Flags, string Separator, string Name)>> ListAsync(string verb, CancellationToken stop)
    {
        var lines = new List<(ImapData, string, string)>();
        void Take(ImapData[] data) => lines.Add(data is [var flags, var separator, var name, ..] && lines.Count < MaxFolders
            ? (flags, separator.Text, name.Is("INBOX") ? "INBOX" : name.Text)
            : throw new MoveException($"the list of folders is malformed, or has more than {MaxFolders} entries"));
        Require(await imap.RunAsync($"{verb} \"\" \"*\"", verb, Take, stop), verb);
        return lines;
    }

    private static ulong ModSeqOf(string? text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    // Returns null if the folder is gone.
    private async Task<ImapData?> StatusAsync(string name, string items, CancellationToken stop)
    {
        ImapData? status = null;
        var answer = await imap.RunAsync($"STATUS {Quote(name)} ({items})", "STATUS", data => status = data is [_, var list] ? list : status, stop);
        if (answer.Status == "NO" && !(await ListAsync("LIST", stop)).Exists(line => line.Name == name))
        {
            return null;
        }

        Require(answer, name);
        return status ?? throw new MoveException(PrintableText.Of($"{name}: the store sent no STATUS"));
    }

    // UIDNEXT is read before the messages. So a UID below it that the list lacks was expunged, and is not just too new.
    private async Task<Folder?> ReadAsync(string name, string path, bool hasModSeqs, bool withMessages, CancellationToken stop)
    {
        if (await StatusAsync(name, $"MESSAGES UIDVALIDITY UIDNEXT{(hasModSeqs ? " HIGHESTMODSEQ" : "")}", stop) is not { } status)
        {
            return null;
        }

        var messages = new List<Message>();
        var folder = new Folder(name, path, status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"), ModSeqOf(status.ValueOf("HIGHESTMODSEQ")), messages);
        if (!withMessages || status.NumberOf("MESSAGES") == 0)
        {
            return folder;
        }

        await ExamineAsync(folder, stop);
        Require(await imap.RunAsync($"UID FETCH 1:* (UID FLAGS RFC822.SIZE{(folder.HighestModSeq > 0 ? " MODSEQ" : "")})", "FETCH", Take, stop), path);
        Require(await imap.RunAsync("CLOSE", stop), path);
        messages.Sort((left, right) => left.Uid.CompareTo(right.Uid));
        return folder;

        // A response without a size only tells of flags that another session has changed.
        void Take(ImapData[] data)
        {
            if (data is [var items] && items.ItemOf("RFC822.SIZE") is not null && items.NumberOf("UID") is var uid && uid < folder.UidNext)
            {
                var flags = FlagsOf(items.ItemOf("FLAGS")?.Items.Select(flag => flag.Text) ?? []);
                var modSeq = ModSeqOf(items.ItemOf("MODSEQ")?.Items is [var number] ? number.Text : null);
                messages.Add(new(uid, _flags.TryAdd(flags, flags) ? flags : _flags[flags], modSeq, items.NumberOf("RFC822.SIZE")));
            }
        }
    }
}
