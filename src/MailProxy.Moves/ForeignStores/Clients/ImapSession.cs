using System.Buffers.Binary;
using System.Security.Cryptography;
using MailProxy.Protocols.Imap;
using static MailProxy.Moves.ForeignStores.Clients.ImapClient;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A move's IMAP session at one store. Every method throws <see cref="MoveException"/> if the store refuses or does not answer.</summary>
/// <param name="hasGuids">True for a Dovecot with doveadm.</param>
internal sealed class ImapSession(ImapClient imap, bool hasGuids = false)
{
    private const int MaxFolders = 100_000;

    // Messages for which memory is reserved on the store's word alone.
    private const int MaxReserved = 100_000;

    // Most messages have one of a few sets of flags, so each text is kept once.
    private readonly Dictionary<string, string> _flags = [];

    public ImapClient Imap => imap;

    /// <summary>Also without doveadm.</summary>
    public bool IsDovecot { get; init; }

    /// <summary>Null without doveadm. See <see cref="Doveadm.CountLinesAsync"/>.</summary>
    public Func<Folder, uint, Task<long?>>? CountLines { get; init; }

    /// <summary>Picks the folders that are not the user's own, although NAMESPACE does not say so.</summary>
    public HiddenNamespaces? Hidden { get; init; }

    /// <summary>Tells the store's own mark of an old copy from another's.</summary>
    public MarkOwner? Marks { get; init; }

    /// <summary>True to list each message's mod-sequence, which only a pushed copy needs.</summary>
    public bool ListsModSeqs { get; set; }

    /// <summary>
    /// True to open each folder of a Dovecot before its counters are read. STATUS answers from the index of folders, which
    /// may lack mail until then: in a folder that lazy_expunge has made, or with mailbox_list_index_very_dirty_syncs.
    /// </summary>
    public bool SyncsFolders { get; set; }

    /// <summary>An earlier listing, from which the folders are taken whose counters show no change. Never for a deletion.</summary>
    public Mailbox? Earlier { get; set; }

    /// <summary>The messages that no listing shows, and that nothing is asked about.</summary>
    public IReadOnlyList<DamagedMail> Skipped { get; init; } = [];

    /// <summary>Sorts flags, so that two stores' texts can be compared.</summary>
    public static string FlagsOf(IEnumerable<string> flags) =>
        string.Join(' ', flags.Where(flag => !flag.Equals(@"\Recent", StringComparison.OrdinalIgnoreCase)).Order(StringComparer.OrdinalIgnoreCase));

    public static bool IsSelectable(ImapData flags) => !flags.Has(@"\Noselect") && !flags.Has(@"\NonExistent");

    public static DateTimeOffset DateOf(ImapData items) =>
        TryDateOf(items) ?? throw new MoveException($"UID {items.ValueOf("UID")} has no valid date");

    public static DateTimeOffset? TryDateOf(ImapData items)
    {
        var reader = new ImapArgumentReader(Encoding.Latin1.GetBytes($"\"{items.ValueOf("INTERNALDATE")}\""));
        return ImapDate.TryReadDateTime(ref reader, out var date) ? date : null;
    }

    /// <summary>True unless the message that has just been read is shown to be whole. See <see cref="MaildirSizes"/>.</summary>
    public ValueTask<bool> IsCutOffAsync(Folder folder, uint uid, uint fileSize, DigestStream read) =>
        MaildirSizes.IsCutOffAsync(fileSize, read, () => CountLines?.Invoke(folder, uid) ?? Task.FromResult<long?>(null));

    /// <summary>Lists the user's own folders and their messages.</summary>
    /// <param name="withMessages">False to read only names and counters.</param>
    public async Task<Mailbox> ReadAsync(bool withMessages, CancellationToken stop)
    {
        var hasModSeqs = await OffersAsync(["CONDSTORE", "QRESYNC"], stop);
        var (spaces, listed) = await ReadNamesAsync(stop);
        var own = spaces.Own;
        var separator = listed.Find(line => line.Separator.Length == 1 && spaces.ForeignPrefixOf(line.Name) is null).Separator?[0] ?? '/';
        var naming = new Naming(Folder.Decode(own), separator);
        var selectable = listed.Where(line => IsSelectable(line.Flags)).DistinctBy(line => line.Name).ToList();
        var personal = selectable.FindAll(line => spaces.ForeignPrefixOf(line.Name) is null);
        var hidden = Hidden is null ? [] : await Hidden.FindAsync(own, [.. personal.Select(line => line.Name)], stop);

        List<Folder> folders = [];
        List<string> falseParents = [];
        personal.RemoveAll(line => hidden.Contains(line.Name));
        var read = await ReadTogetherAsync(personal.ConvertAll(line => line.Name), naming, hasModSeqs, withMessages, stop);
        foreach (var (flags, _, name) in personal)
        {
            var unicode = Folder.Decode(name);
            if ((read.GetValueOrDefault(name) ?? await ReadAsync(name, naming.PathOf(unicode), hasModSeqs, withMessages, stop)) is { } folder)
            {
                var use = Enum.GetValues<SpecialUse>().FirstOrDefault(use => flags.Has($"\\{use}"));
                folders.Add(folder with { SpecialUse = use, FullPath = naming.FullPathOf(unicode), IsApart = Hidden?.IsApart(name) == true });
            }
            else if (listed.Exists(line => line.Name.StartsWith(name + separator, StringComparison.Ordinal)))
            {
                falseParents.Add(name);
            }
        }

        List<string> closed = [];
        var unlisted = Hidden is null ? [] : await Hidden.FindUnlistedAsync(own, separator, stop);
        foreach (var name in unlisted.Except(listed.Select(line => line.Name)))
        {
            var unicode = Folder.Decode(name);
            if (await ReadAsync(name, naming.PathOf(unicode), hasModSeqs, withMessages, stop) is { } folder)
            {
                folders.Add(folder with { FullPath = naming.FullPathOf(unicode), IsUnlisted = true });
            }
            else
            {
                closed.Add(unicode);
            }
        }

        var subscribed = (await ListAsync("LSUB", stop)).Where(line => !line.Flags.Has(@"\Noselect"))
            .ToLookup(line => spaces.ForeignPrefixOf(line.Name) is null, line => Folder.Decode(line.Name));
        var foreign = selectable.Select(line => spaces.ForeignPrefixOf(line.Name)).OfType<string>().Distinct().ToList();
        await RequireNoSecondPersonalAsync(spaces, selectable.ConvertAll(line => line.Name), stop);
        foreign.AddRange(hidden.Select(name => own + name[own.Length..].Split(separator)[0]).Distinct());
        var mark = folders.Find(folder => folder.Path == OldCopy.Mark);
        return new(own, separator, folders, [.. subscribed[true].Select(naming.PathOf).Distinct()], foreign)
        {
            OthersSubscribed = [.. subscribed[false]],
            Others = [.. selectable.Select(line => line.Name).Where(name => spaces.ForeignPrefixOf(name) is not null), .. hidden],
            FalseParents = falseParents,
            Closed = closed,
            IsMarkCopied = mark is not null && Marks is not null && await Marks.IsCopiedAsync(this, mark, stop),
        };
    }

    /// <summary>Lists a folder of any namespace with its messages. Returns null if it is gone.</summary>
    public Task<Folder?> ReadFolderAsync(string name, CancellationToken stop) =>
        ReadAsync(name, Folder.Decode(name), hasModSeqs: false, withMessages: true, stop);

    /// <summary>True if the store has one of these capabilities.</summary>
    public async Task<bool> OffersAsync(string[] names, CancellationToken stop) => (await imap.CapabilitiesAsync(stop)).Overlaps(names);

    /// <summary>Returns how the store names folders, and opens none.</summary>
    public async Task<Naming> ReadNamingAsync(CancellationToken stop)
    {
        var (spaces, listed) = await ReadNamesAsync(stop);
        var separator = listed.Find(line => line.Name == "INBOX").Separator is [var one] ? one : '/';
        return new(Folder.Decode(spaces.Own), separator) { Spaces = spaces };
    }

    /// <summary>Opens a folder without the right to change it.</summary>
    public async Task ExamineAsync(Folder folder, CancellationToken stop) => Require(await imap.RunAsync(Examine(folder.Name), stop), folder.Path);

    /// <summary>Returns a message of the open folder, or null if it is gone.</summary>
    public async Task<(byte[] Content, DateTimeOffset Date)?> FetchAsync(uint uid, CancellationToken stop)
    {
        // The buffer grows with what comes, whatever length the store announces.
        var content = new MemoryStream();
        DateTimeOffset? date = null;
        var answer = await imap.FetchAsync(
            uid.ToString(CultureInfo.InvariantCulture), _ => Task.FromResult<Stream>(content = new MemoryStream()),
            items => Task.FromResult(date = DateOf(items)), stop);
        if (TellsOfExpunge(answer))
        {
            return null;
        }

        Require(answer, $"UID {uid}");
        return date is null ? null : (content.ToArray(), date.Value);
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

    /// <summary>True for a command after which another folder is open, or none.</summary>
    public static bool ChangesFolder(string verb) => verb is "SELECT" or "EXAMINE" or "CLOSE" or "LOGOUT";

    /// <summary>Closes the open folder. It is first opened read-only, or else CLOSE would expunge (RFC 9051 6.4.1).</summary>
    public async Task LeaveAsync(Folder folder, CancellationToken stop)
    {
        await ExamineAsync(folder, stop);
        Require(await CloseAsync(stop), folder.Path);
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

    /// <summary>Returns false if a folder stays open, because CLOSE might expunge there.</summary>
    public async Task<bool> TryCloseAsync(CancellationToken stop) =>
        imap.OpenedBy is null || (imap.OpenedBy == "EXAMINE" && (await CloseAsync(stop)).Status == "OK");

    public async Task<Namespaces> ReadNamespacesAsync(CancellationToken stop)
    {
        ImapData[] lists = [];
        await imap.RunAsync("NAMESPACE", "NAMESPACE", data => lists = data, stop);
        return new(lists);
    }

    public async Task<List<(ImapData Flags, string Separator, string Name)>> ListAsync(string verb, CancellationToken stop)
    {
        var lines = new List<(ImapData, string, string)>();
        Require(await imap.RunAsync($"{verb} \"\" \"*\"", verb, data => AddListed(lines, data), stop), verb);
        return lines;
    }

    private static void AddListed(List<(ImapData, string, string)> lines, ImapData[] data) =>
        lines.Add(data is [var flags, var separator, var name, ..] && lines.Count < MaxFolders
            ? (flags, separator.Text, NameOf(name))
            : throw new MoveException($"the list of folders is malformed, or has more than {MaxFolders} entries"));

    private static string NameOf(ImapData name) => name.Is("INBOX") ? "INBOX" : name.Text;

    private static string CountersToAsk(bool hasModSeqs) => $"MESSAGES UIDVALIDITY UIDNEXT{(hasModSeqs ? " HIGHESTMODSEQ" : "")}";

    private static ulong ModSeqOf(string? text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    // RFC 7162 3.1: each change of flags raises HIGHESTMODSEQ. Without it, the counters show too little.
    private static bool IsUnchanged(Folder earlier, Folder now, uint messages) => now.HighestModSeq > 0
        && now.HighestModSeq == earlier.HighestModSeq
        && now.UidValidity == earlier.UidValidity
        && now.UidNext == earlier.UidNext
        && messages == earlier.Messages.Count;

    // The first and the last year are left out, so that zones do not matter.
    private static bool IsOdd(string? date) =>
        date?.Split('-', 3) is [_, _, { Length: > 4 } rest] && int.TryParse(rest.AsSpan(0, 4), CultureInfo.InvariantCulture, out var year)
        && year is < 1971 or > 2037;

    // The NUL keeps this apart from every digest of a content.
    private static UInt128 DigestOf(string guid, uint size, IncrementalHash sha256)
    {
        sha256.AppendData(Encoding.Latin1.GetBytes($"\0{guid} {size}"));
        return BinaryPrimitives.ReadUInt128BigEndian(sha256.GetHashAndReset());
    }

    private async Task RequireNoSecondPersonalAsync(Namespaces spaces, List<string> folders, CancellationToken stop)
    {
        foreach (var space in folders.GroupBy(spaces.ForeignPrefixOf).Where(space => space.Key is not null && spaces.IsPersonal(space.Key)))
        {
            var isVirtual = Hidden is null ? Namespaces.IsCalledVirtual(space.Key!) : await Hidden.AreVirtualAsync(space, stop);
            if (!isVirtual)
            {
                throw new MoveException($"the user has folders in a second personal namespace, '{PrintableText.Of(space.Key!)}', which only --via can copy")
                {
                    Cause = MoveCauses.Names,
                };
            }
        }
    }

    private Task<ImapResponse> CloseAsync(CancellationToken stop)
    {
        imap.OpenedBy = null;
        return imap.RunAsync("CLOSE", stop);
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
        if (answer.Status == "NO" && IsMissing(name, answer, (await ReadNamesAsync(stop)).Listed))
        {
            return null;
        }

        if (hasGuids && answer.Code == "SERVERBUG" && name.StartsWith("dovecot", StringComparison.Ordinal))
        {
            throw new MoveException(
                $"Dovecot lists '{PrintableText.Of(name)}' as a folder, and cannot open it. "
                + "If that is a file in the Maildir, such as .dovecot.sieve, set maildir_stat_dirs = yes there")
            {
                Cause = MoveCauses.Names,
            };
        }

        if (answer.Status == "NO" && hasGuids && answer.Code is ("" or "NONEXISTENT"))
        {
            var advice = "Repair it there. On the disk, its name may be one that Dovecot would not write";
            throw new MoveException(PrintableText.Of($"Dovecot lists '{Folder.Decode(name)}', and does not open it: {answer.Text}. {advice}"));
        }

        Require(answer, name);
        return status ?? throw new MoveException(PrintableText.Of($"{name}: the store sent no STATUS"));
    }

    /// <summary>Lists the folders of each personal and public namespace that the store announces, and those of others that it shows.</summary>
    public async Task<(Namespaces Spaces, List<(ImapData Flags, string Separator, string Name)> Listed)> ReadNamesAsync(CancellationToken stop)
    {
        ImapData[] lists = [];
        var lines = new List<(ImapData, string, string)>();
        ImapRequest[] requests = [new("NAMESPACE", "NAMESPACE", data => lists = data), new("LIST \"\" \"*\"", "LIST", data => AddListed(lines, data))];
        Require((await imap.RunTogetherAsync(requests, stop))[1], "LIST");
        var spaces = new Namespaces(lists);
        foreach (var prefix in spaces.Unlisted(lines.ConvertAll(line => line.Item3)))
        {
            var answer = await imap.RunAsync($"LIST \"\" {Quote($"{prefix}*")}", "LIST", data => AddListed(lines, data), stop);
            Require(answer, $"the folders below {prefix}");
        }

        return (spaces, lines);
    }

    // Does in three round trips what ReadAsync does for each folder. It leaves to that each folder with anything unusual.
    private async Task<Dictionary<string, Folder>> ReadTogetherAsync(
        List<string> names, Naming naming, bool hasModSeqs, bool withMessages, CancellationToken stop)
    {
        await SyncAsync(names, stop);
        var statuses = new Dictionary<string, ImapData>();
        Action<ImapData[]> take = data =>
        {
            if (data is [var name, var status])
            {
                statuses[NameOf(name)] = status;
            }
        };
        var requests = names.ConvertAll(name => new ImapRequest($"STATUS {Quote(name)} ({CountersToAsk(hasModSeqs)})", "STATUS", take));
        var answers = await imap.RunTogetherAsync(requests, stop);

        var read = new Dictionary<string, Folder>();
        List<(Folder Folder, uint Count)> changed = [];
        foreach (var (name, _) in names.Zip(answers).Where(one => one.Second.Status == "OK" && statuses.ContainsKey(one.First)))
        {
            var folder = FolderOf(name, naming.PathOf(Folder.Decode(name)), statuses[name]);
            var count = statuses[name].NumberOf("MESSAGES");
            if (FindKnown(folder, count, withMessages) is { } known)
            {
                read[name] = known;
            }
            else if (folder.Skipped.Count == 0)
            {
                changed.Add((folder, count));
            }
        }

        imap.Plan(changed.Select(one => new FolderVisit([Examine(one.Folder.Name), ListCommand(one.Folder, "1:*", hasGuids), "CLOSE"])));
        foreach (var (folder, count) in changed)
        {
            if (await TryListAsync(folder, count, stop) is { } messages && messages.Count == count)
            {
                read[folder.Name] = folder with { Messages = messages };
            }
        }

        return read;
    }

    // If a folder does not open, STATUS tells why.
    private async Task SyncAsync(List<string> names, CancellationToken stop)
    {
        if (!SyncsFolders || !hasGuids)
        {
            return;
        }

        imap.Plan(names.Select(name => new FolderVisit([Examine(name)])));
        var isOpen = false;
        foreach (var name in names)
        {
            isOpen = (await imap.RunAsync(Examine(name), stop)).Status == "OK";
        }

        if (isOpen)
        {
            Require(await CloseAsync(stop), names[^1]);
        }
    }

    // Returns null if the folder does not open.
    private async Task<List<Message>?> TryListAsync(Folder folder, uint count, CancellationToken stop)
    {
        try
        {
            if ((await imap.RunAsync(Examine(folder.Name), stop)).Status != "OK")
            {
                return null;
            }

            var messages = await ListMessagesAsync(folder, count, hasGuids, stop);
            Require(await CloseAsync(stop), folder.Path);
            return messages;
        }
        catch (MoveException exception) when (exception.Cause != MoveCauses.Copy)
        {
            // A store that hangs up at a damaged message in a later folder may take its earlier answers with it.
            throw new MoveException(exception.Message, exception) { Cause = MoveCauses.Copy };
        }
    }

    private Folder FolderOf(string name, string path, ImapData status)
    {
        var folder = new Folder(name, path, status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"), ModSeqOf(status.ValueOf("HIGHESTMODSEQ")), []);
        var own = Skipped.Where(mail => (mail.Folder.Name, mail.Folder.UidValidity) == (name, folder.UidValidity));
        return Skipped.Count == 0 ? folder : folder with { Skipped = [.. own.Select(mail => mail.Uid).Order()] };
    }

    // Returns null if the folder's messages must be listed.
    private Folder? FindKnown(Folder folder, uint count, bool withMessages)
    {
        if (!withMessages || count == 0)
        {
            return folder;
        }

        return Earlier?.Folders.FirstOrDefault(one => one.Name == folder.Name) is { } earlier && IsUnchanged(earlier, folder, count) ? earlier : null;
    }

    // UIDNEXT is read before the messages. So a UID below it that the list lacks was expunged, and is not just too new.
    private async Task<Folder?> ReadAsync(string name, string path, bool hasModSeqs, bool withMessages, CancellationToken stop)
    {
        await SyncAsync([name], stop);
        if (await StatusAsync(name, CountersToAsk(hasModSeqs), stop) is not { } status)
        {
            return null;
        }

        var folder = FolderOf(name, path, status);
        if (FindKnown(folder, status.NumberOf("MESSAGES"), withMessages) is { } known)
        {
            return known;
        }

        // The user may just have renamed or deleted it.
        var opened = await imap.RunAsync(Examine(name), stop);
        if (opened.Status == "NO" && !(await ReadNamesAsync(stop)).Listed.Exists(line => line.Name == name))
        {
            return null;
        }

        Require(opened, path);
        var messages = await ListMessagesAsync(folder, status.NumberOf("MESSAGES"), hasGuids, stop);
        Require(await CloseAsync(stop), path);
        return folder with { Messages = messages };
    }

    // After a backup, Dovecot lists a Maildir's parent like a folder, although it has made none. Its other refusals of STATUS have a code.
    private bool IsMissing(string name, ImapResponse refusal, List<(ImapData Flags, string Separator, string Name)> listed)
    {
        var saysMissing = refusal.Code.Equals("NONEXISTENT", StringComparison.OrdinalIgnoreCase) || (hasGuids && refusal.Code.Length == 0);
        var isParent = listed.Exists(line => line.Separator.Length > 0 && line.Name.StartsWith(name + line.Separator, StringComparison.Ordinal));
        return !listed.Exists(line => line.Name == name) || (saysMissing && isParent && name != "INBOX");
    }

    // Even the size of a damaged message may be too much to ask.
    private static IEnumerable<string> UidSetsOf(Folder folder)
    {
        if (folder.Skipped.Count == 0)
        {
            return ["1:*"];
        }

        List<uint> gaps = [0, .. folder.Skipped, folder.UidNext];
        return gaps.Zip(gaps.Skip(1)).Where(gap => gap.First + 1 < gap.Second).Select(gap => $"{gap.First + 1}:{gap.Second - 1}");
    }

    private string ListCommand(Folder folder, string uids, bool withGuids)
    {
        // Without doveadm, a GUID serves only as the name of a Maildir's file.
        var identity = withGuids ? "X-GUID" : IsDovecot && !hasGuids ? "INTERNALDATE X-GUID" : "INTERNALDATE";
        return $"UID FETCH {uids} (UID FLAGS RFC822.SIZE {identity}{(ListsModSeqs && folder.HighestModSeq > 0 ? " MODSEQ" : "")})";
    }

    private async Task<List<Message>> ListMessagesAsync(Folder folder, uint expected, bool withGuids, CancellationToken stop)
    {
        var messages = new List<Message>((int)Math.Min(expected, MaxReserved));
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            foreach (var uids in UidSetsOf(folder))
            {
                var answer = await imap.RunAsync(ListCommand(folder, uids, withGuids), "FETCH", Take, stop);
                if (answer.Status == "BAD" && withGuids)
                {
                    return await ListMessagesAsync(folder, expected, withGuids: false, stop);
                }

                if (!TellsOfExpunge(answer))
                {
                    Require(answer, "the list of messages");
                }
            }
        }
        catch (MoveException exception)
        {
            var text = $"{PrintableText.Of(folder.Path)}: {exception.Message.TrimEnd('.')}. The store's log may name a damaged message";
            throw new MoveException(text, exception) { Cause = MoveCauses.Copy };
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
                    Guid = !withGuids || guid is null or "" or "NIL" ? 0 : DigestOf(guid, size, sha256),
                    FileSize = MaildirSizes.FileSizeOf(guid, size),
                    Date = items.ValueOf("INTERNALDATE")?.GetHashCode(StringComparison.Ordinal) ?? 0,
                    HasOddDate = IsOdd(items.ValueOf("INTERNALDATE")),
                });
            }
        }
    }
}
