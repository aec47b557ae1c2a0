using System.Buffers.Binary;
using System.Security.Cryptography;
using MailProxy.Protocols.Imap;
using static MailProxy.ForeignStores.Clients.ImapClient;

namespace MailProxy.ForeignStores.Clients;

/// <summary>A move's IMAP session at one store. Every method throws <see cref="MoveException"/> if the store refuses or does not answer.</summary>
/// <param name="hasGuids">True for a Dovecot.</param>
internal sealed class ImapSession(ImapClient imap, bool hasGuids = false) : IAsyncDisposable
{
    private const int MaxFolders = 100_000;

    // Messages for which memory is reserved on the store's word alone.
    private const int MaxReserved = 100_000;

    // Most messages have one of a few sets of flags, so each text is kept once.
    private readonly Dictionary<string, string> _flags = [];

    public ImapClient Imap => imap;

    /// <summary>Picks the folders that are not the user's own, although NAMESPACE does not say so.</summary>
    public HiddenNamespaces? Hidden { get; init; }

    /// <summary>True to list each message's mod-sequence, which only a pushed copy needs.</summary>
    public bool ListsModSeqs { get; set; }

    /// <summary>An earlier listing, from which the folders are taken whose counters show no change. Never for a deletion.</summary>
    public Mailbox? Earlier { get; set; }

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
        var hasModSeqs = await OffersAsync(["CONDSTORE", "QRESYNC"], stop);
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
        var personal = selectable.FindAll(line => SpaceOf(line.Name) is null);
        var hidden = Hidden is null ? [] : await Hidden.FindAsync(own, [.. personal.Select(line => line.Name)], stop);
        foreach (var (flags, _, name) in personal.Where(line => !hidden.Contains(line.Name)))
        {
            if (await ReadAsync(name, PathOf(name), hasModSeqs, withMessages, stop) is { } folder)
            {
                folders.Add(folder with { SpecialUse = Enum.GetValues<SpecialUse>().FirstOrDefault(use => flags.Has($"\\{use}")) });
            }
        }

        var subscribed = (await ListAsync("LSUB", stop)).Where(line => !line.Flags.Has(@"\Noselect") && SpaceOf(line.Name) is null);
        var foreign = selectable.Select(line => SpaceOf(line.Name)).OfType<string>().Distinct().ToList();
        if (foreign.Find(prefix => spaces[0].Items.Any(space => space.Items is [var text, ..] && text.Text == prefix)
            && !prefix.Contains("virtual", StringComparison.OrdinalIgnoreCase)) is { } second)
        {
            throw new MoveException($"the user has folders in a second personal namespace, '{PrintableText.Of(second)}', which only --via can copy");
        }

        foreign.AddRange(hidden.Select(name => own + name[own.Length..].Split(separator)[0]).Distinct());
        return new(own, separator, folders, [.. subscribed.Select(line => PathOf(line.Name)).Distinct()], foreign)
        {
            Others = [.. selectable.Select(line => line.Name).Where(name => SpaceOf(name) is not null), .. hidden],
        };
    }

    /// <summary>True if the store has one of these capabilities.</summary>
    public async Task<bool> OffersAsync(string[] names, CancellationToken stop)
    {
        var isOffered = false;
        await imap.RunAsync("CAPABILITY", "CAPABILITY", data => isOffered = data.Any(word => names.Any(word.Is)), stop);
        return isOffered;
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
        var answer = await imap.FetchAsync(
            uid.ToString(CultureInfo.InvariantCulture), length => Task.FromResult<Stream>(new MemoryStream(content = new byte[length])),
            items => Task.FromResult(date = DateOf(items)), stop);
        if (TellsOfExpunge(answer))
        {
            return null;
        }

        Require(answer, $"UID {uid}");
        return date is null ? null : (content, date.Value);
    }

    /// <summary>Opens a folder with the right to change it, and lists it anew. End with <see cref="LeaveAsync"/>.</summary>
    public async Task<Folder> SelectAsync(Folder folder, CancellationToken stop)
    {
        var status = await StatusAsync(folder.Name, "MESSAGES UIDVALIDITY UIDNEXT", stop)
            ?? throw new MoveException($"{PrintableText.Of(folder.Path)} is gone");
        Require(await imap.RunAsync($"SELECT {Quote(folder.Name)}", stop), folder.Path);
        var now = folder with { UidValidity = status.NumberOf("UIDVALIDITY"), UidNext = status.NumberOf("UIDNEXT") };
        return now with { Messages = status.NumberOf("MESSAGES") == 0 ? [] : await ListMessagesAsync(now, status.NumberOf("MESSAGES"), hasGuids, stop) };
    }

    /// <summary>Closes the open folder. It is first opened read-only, or else CLOSE would expunge (RFC 9051 6.4.1).</summary>
    public async Task LeaveAsync(Folder folder, CancellationToken stop)
    {
        await ExamineAsync(folder, stop);
        Require(await imap.RunAsync("CLOSE", stop), folder.Path);
    }

    /// <summary>Creates a folder, unless it exists.</summary>
    public async Task CreateAsync(string name, CancellationToken stop)
    {
        var answer = await imap.RunAsync($"CREATE {Quote(name)}", stop);
        if (answer.Status != "OK" && await StatusAsync(name, "MESSAGES", stop) is null)
        {
            Require(answer, $"the new folder {name}");
        }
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

    // RFC 7162 3.1: each change of flags raises HIGHESTMODSEQ. Without it, the counters show too little.
    private static bool IsUnchanged(Folder earlier, Folder now, uint messages) => now.HighestModSeq > 0
        && now.HighestModSeq == earlier.HighestModSeq
        && now.UidValidity == earlier.UidValidity
        && now.UidNext == earlier.UidNext
        && messages == earlier.Messages.Count;

    // The NUL keeps this apart from every digest of a content.
    private static UInt128 DigestOf(string guid, uint size, IncrementalHash sha256)
    {
        sha256.AppendData(Encoding.Latin1.GetBytes($"\0{guid} {size}"));
        return BinaryPrimitives.ReadUInt128BigEndian(sha256.GetHashAndReset());
    }

    private string SharedTextOf(IReadOnlyList<ImapData> flags)
    {
        var sent = flags.Count == 1 ? flags[0].Text : string.Join(' ', flags.Select(flag => flag.Text));
        if (!_flags.TryGetValue(sent, out var text))
        {
            text = FlagsOf(flags.Select(flag => flag.Text));
            _flags[sent] = text;
        }

        return text;
    }

    /// <summary>Returns null if the folder is gone.</summary>
    public async Task<ImapData?> StatusAsync(string name, string items, CancellationToken stop)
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

        var folder = new Folder(name, path, status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"), ModSeqOf(status.ValueOf("HIGHESTMODSEQ")), []);
        if (!withMessages || status.NumberOf("MESSAGES") == 0)
        {
            return folder;
        }

        if (Earlier?.Folders.FirstOrDefault(one => one.Name == name) is { } earlier && IsUnchanged(earlier, folder, status.NumberOf("MESSAGES")))
        {
            return earlier;
        }

        await ExamineAsync(folder, stop);
        var messages = await ListMessagesAsync(folder, status.NumberOf("MESSAGES"), hasGuids, stop);
        Require(await imap.RunAsync("CLOSE", stop), path);
        return folder with { Messages = messages };
    }

    private async Task<List<Message>> ListMessagesAsync(Folder folder, uint expected, bool withGuids, CancellationToken stop)
    {
        var messages = new List<Message>((int)Math.Min(expected, MaxReserved));
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var wanted = $"UID FLAGS RFC822.SIZE {(withGuids ? "X-GUID" : "INTERNALDATE")}{(ListsModSeqs && folder.HighestModSeq > 0 ? " MODSEQ" : "")}";
        var answer = await imap.RunAsync($"UID FETCH 1:* ({wanted})", "FETCH", Take, stop);
        if (answer.Status == "BAD" && withGuids)
        {
            return await ListMessagesAsync(folder, expected, withGuids: false, stop);
        }

        if (!TellsOfExpunge(answer))
        {
            Require(answer, folder.Path);
        }

        messages.Sort((left, right) => left.Uid.CompareTo(right.Uid));
        return messages;

        // A response without a size only tells of flags that another session has changed.
        void Take(ImapData[] data)
        {
            if (data is [var items] && items.ItemOf("RFC822.SIZE") is not null && items.NumberOf("UID") is var uid && uid < folder.UidNext)
            {
                var modSeq = ModSeqOf(items.ItemOf("MODSEQ")?.Items is [var number] ? number.Text : null);
                var size = items.NumberOf("RFC822.SIZE");
                var guid = items.ValueOf("X-GUID");
                messages.Add(new(uid, SharedTextOf(items.ItemOf("FLAGS")?.Items ?? []), modSeq, size)
                {
                    Guid = guid is null or "" or "NIL" ? 0 : DigestOf(guid, size, sha256),
                    Date = items.ValueOf("INTERNALDATE")?.GetHashCode(StringComparison.Ordinal) ?? 0,
                });
            }
        }
    }
}
