using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Adds messages and scripts to a live mailbox. One that the store refuses does not stop the rest.</summary>
/// <param name="createsFolders">False to use the INBOX for mail of a folder that the mailbox lacks.</param>
internal sealed class MailAdder(Account live, ImapSession session, Mailbox mailbox, bool createsFolders)
{
    private const int MaxProblems = 100;

    private readonly Dictionary<string, string> _names = [];
    private readonly List<string> _problems = [];
    private readonly List<string> _notes = [];
    private long _added;

    public long Present { get; set; }

    /// <summary>Counts the digests of the live messages that have no equal at the source.</summary>
    public Dictionary<UInt128, int> Spare { get; init; } = [];

    public MergeResult Result => new(_added, Present, _problems) { Notes = _notes };

    public static async Task<MergeResult> CopyAsync(Account source, List<Mail> mail, Account live, bool createsFolders, CancellationToken stop)
    {
        if (mail.Count == 0)
        {
            return new(0, 0, []);
        }

        return await live.ByImapAsync(
            async session =>
            {
                var adder = new MailAdder(live, session, await session.ReadAsync(withMessages: false, stop), createsFolders);
                await adder.CopyAsync(source, mail, stop);
                return adder.Result;
            },
            stop);
    }

    public void NoteProblem(string text)
    {
        if (_problems.Count <= MaxProblems)
        {
            _problems.Add(_problems.Count < MaxProblems ? PrintableText.Of(text) : "there are more problems");
        }
    }

    public Task CopyAsync(Account source, List<Mail> mail, CancellationToken stop) => source.ByImapAsync(
        async from =>
        {
            foreach (var folder in mail.Where(one => one.Digest != Probes.MessageDigest).GroupBy(one => one.Folder))
            {
                await from.ExamineAsync(folder.Key, stop);
                foreach (var one in folder)
                {
                    if (one.IsUnreadable || await from.FetchAsync(one.Uid, stop) is not var (content, date) || MailDigest.Of(content) != one.Digest)
                    {
                        NoteProblem($"UID {one.Uid} of {one.Folder.Path} at {source.Node.Id} cannot be read, or has just changed");
                    }
                    else if (TryTakeSpare(MboxForm.DigestOf(content)))
                    {
                        Present++;
                    }
                    else
                    {
                        await AddAsync(one.Folder, one.Message.Flags, date, content, stop);
                    }
                }
            }
        },
        stop);

    /// <summary>Returns false if the store refuses the message.</summary>
    public async Task<bool> AddAsync(Folder folder, string flags, DateTimeOffset date, ReadOnlyMemory<byte> content, CancellationToken stop)
    {
        if (!_names.TryGetValue(folder.Path, out var name))
        {
            name = await FindFolderAsync(folder, stop);
            _names[folder.Path] = name;
            if (name == "INBOX" && folder.Path != "INBOX")
            {
                _notes.Add($"{live.Node.Id} cannot have the folder {PrintableText.Of(folder.Path)}, so its mail goes to the INBOX");
            }
        }

        // With \Deleted, the user's next expunge would remove the message unseen.
        var kept = string.Join(' ', flags.Split(' ').Where(flag => IsFlag(flag) && !flag.Equals(@"\Deleted", StringComparison.OrdinalIgnoreCase)));
        var answer = await session.Imap.TryAppendAsync(name, kept, date, content, stop);
        if (answer.Status != "OK")
        {
            NoteProblem($"{live.Node.Id} refuses a message for {folder.Path}: {answer.Text}");
            return false;
        }

        _added++;
        return true;
    }

    /// <summary>Replaces no script, and activates none.</summary>
    public async Task AddAsync(Script script, CancellationToken stop)
    {
        var refusal = live.HasSieve ? await live.BySieveAsync(sieve => AddAsync(sieve, script, stop), stop) : "it registers no port for scripts";
        if (refusal is not null)
        {
            NoteProblem($"{live.Node.Id} does not take the Sieve script '{script.Name}': {refusal}");
        }
    }

    // RFC 9051 9: a flag is an atom, perhaps after a backslash.
    private static bool IsFlag(string flag) =>
        flag.TrimStart('\\') is { Length: > 0 } atom && atom.All(one => one is > ' ' and < '\x7f' && !"(){%*\"\\]".Contains(one));

    private bool TryTakeSpare(UInt128 digest)
    {
        if (Spare.GetValueOrDefault(digest) == 0)
        {
            return false;
        }

        Spare[digest]--;
        return true;
    }

    private async Task<string?> AddAsync(SieveClient sieve, Script script, CancellationToken stop)
    {
        var present = await sieve.ReadAsync(stop);
        if (present.Has(script))
        {
            Present++;
            return null;
        }

        var name = script.Name;
        for (var number = 1; present.Find(name) is not null; number++)
        {
            name = $"{script.Name}-restored-{number}";
        }

        var refusal = await sieve.AddAsync(script with { Name = name }, stop);
        _added += refusal is null ? 1 : 0;
        return refusal;
    }

    private async Task<string> FindFolderAsync(Folder folder, CancellationToken stop)
    {
        if (FolderPlan.CopyOf(folder, mailbox.WithoutMark()) is { } copy)
        {
            return copy.Name;
        }

        var levels = folder.Path.Split('/').Select(level => level.Replace(mailbox.Separator, '_'));
        var name = mailbox.Prefix + ImapModifiedUtf7.Encode(string.Join(mailbox.Separator, levels));

        // A user's mail must not land in a folder that others read.
        var isOthers = mailbox.Foreign.Any(prefix => prefix.Length > 0 && name.StartsWith(prefix, StringComparison.Ordinal));
        if (!createsFolders || isOthers || folder.Path.StartsWith("MailProxy-", StringComparison.Ordinal))
        {
            return "INBOX";
        }

        if ((await session.Imap.RunAsync($"CREATE {ImapClient.Quote(name)}", stop)).Status != "OK")
        {
            return "INBOX";
        }

        await session.Imap.RunAsync($"SUBSCRIBE {ImapClient.Quote(name)}", stop);
        return name;
    }
}
