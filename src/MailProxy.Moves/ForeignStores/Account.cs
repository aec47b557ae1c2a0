using MailProxy.Proxy;

namespace MailProxy.Moves.ForeignStores;

/// <summary>One user at one server. Errors name the store.</summary>
/// <param name="name">The name by which the store knows the user.</param>
/// <param name="doveadm">Null if the store has none, or the settings name no password for it.</param>
internal sealed class Account(StoreLogins logins, StoreNode node, string name, Doveadm? doveadm, CopyRecordLedger records)
{
    // The counters that folders had just before a SELECT. While they stay the same, no message has come since.
    private readonly HashSet<(string Name, uint UidValidity, uint UidNext)> _settled = [];
    private readonly MarkOwner _marks = new(node.Id);
    private KeptSession<ImapClient>? _imap;
    private KeptSession<SieveClient>? _sieve;
    private bool? _isDovecot;

    public Doveadm? Doveadm => doveadm;

    public CopyRecordLedger Records => records;

    public DovecotFiles? Files { get; } = doveadm is null ? null : new(doveadm, name);

    /// <summary>Null without doveadm.</summary>
    public HiddenNamespaces? Hidden => Files is null ? null : field ??= new(doveadm!, Files, name);

    public StoreKind Kind { get; } = StoreKinds.Of(node);

    public ContentReader Contents { get; } = new();

    public HandWrittenScript HandWritten => field ??= new(this);

    /// <summary>The damaged messages that a move leaves behind. No listing shows them.</summary>
    public IReadOnlyList<DamagedMail> Skipped { get; set; } = [];

    public StoreNode Node => node;

    public string Name => name;

    /// <summary>The name for which the store's certificate must be valid. Null for its address.</summary>
    public string? CertificateName => logins.CertificateNameOf(node);

    public bool HasPop3 => node.Ports.ContainsKey(StoreService.Pop3) || node.Ports.ContainsKey(StoreService.Pop3s);

    public bool HasSieve => node.Ports.ContainsKey(StoreService.Sieve);

    /// <summary>
    /// Uses sessions again from now on; end with <see cref="EndSessionsAsync"/>. Only at a Dovecot, because other servers may show
    /// each session its own UIDs, and a comparison must notice that.
    /// </summary>
    public void KeepSessions(TimeProvider time)
    {
        if (Kind == StoreKind.Dovecot)
        {
            (_imap, _sieve) = (new(time), new(time));
        }
    }

    /// <summary>
    /// Ends the sessions that wait for their next use. Call this before a look for folders that another server has made: Dovecot
    /// compares its index of folders with the disk only when a process begins.
    /// </summary>
    public async ValueTask EndSessionsAsync()
    {
        await EndImapSessionAsync();
        await (_sieve?.EndAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>This is enough before a look for folders.</summary>
    public ValueTask EndImapSessionAsync() => _imap?.EndAsync() ?? ValueTask.CompletedTask;

    /// <summary>Ends all sessions of the user, if the store has doveadm. Dovecot calls it an error if there are none.</summary>
    public async Task KickAsync(CancellationToken stop)
    {
        if (doveadm is not null)
        {
            await EndSessionsAsync();
            await doveadm.RunAsync("kick", new() { ["mask"] = new JsonArray(name) }, stop);
        }
    }

    /// <summary>For an account whose mail is not read. The question whether this is a Dovecot would make the server create an INBOX.</summary>
    public Account WithoutInbox()
    {
        _isDovecot = false;
        return this;
    }

    public Task<T> ByImapAsync<T>(Func<ImapSession, Task<T>> work, CancellationToken stop)
    {
        async Task<T> InSessionAsync(ImapClient imap) => await work(new(imap, Kind == StoreKind.Dovecot)
        {
            IsDovecot = _isDovecot ??= Kind == StoreKind.Dovecot || (Kind == StoreKind.Imap && await AnswersAsDovecotAsync(imap, stop)),
            CountLines = doveadm is null ? null : (folder, uid) => doveadm.CountLinesAsync(name, folder, uid, stop),
            Hidden = Hidden,
            Marks = _marks,
            Skipped = Skipped,
        });
        return NameErrorsAsync("IMAP", () => UseAsync(MailProtocol.Imap, _imap, wire => new ImapClient(wire), InSessionAsync, stop));
    }

    public Task ByImapAsync(Func<ImapSession, Task> work, CancellationToken stop) => ByImapAsync<bool>(
        async session =>
        {
            await work(session);
            return true;
        },
        stop);

    public Task<T> ByPop3Async<T>(Func<Pop3Client, Task<T>> work, CancellationToken stop) => NameErrorsAsync("POP3", async () =>
    {
        await using var client = new Pop3Client(await logins.LogInAsync(node, MailProtocol.Pop3, name, stop));
        return await work(client);
    });

    public Task<T> BySieveAsync<T>(Func<SieveClient, Task<T>> work, CancellationToken stop) =>
        NameErrorsAsync("ManageSieve", () => UseAsync(MailProtocol.Sieve, _sieve, wire => new SieveClient(wire), work, stop));

    public Task<Mailbox> ReadAsync(CancellationToken stop, bool withMessages = true) => ByImapAsync(session => session.ReadAsync(withMessages, stop), stop);

    /// <summary>Lists all mail in a new session, with <see cref="ImapSession.SyncsFolders"/>.</summary>
    public async Task<Mailbox> ReadSyncedAsync(CancellationToken stop)
    {
        await EndSessionsAsync();
        return await ByImapAsync(
            session =>
            {
                session.SyncsFolders = true;
                return session.ReadAsync(withMessages: true, stop);
            },
            stop);
    }

    /// <summary>Returns null if the store offers no ManageSieve.</summary>
    public async Task<Scripts?> ReadScriptsAsync(CancellationToken stop) => HasSieve ? await BySieveAsync(sieve => sieve.ReadAsync(stop), stop) : null;

    /// <summary>Returns the scripts' texts, also of a Dovecot that offers no ManageSieve. Another such server has none.</summary>
    public async Task<List<string>> ReadScriptTextsAsync(CancellationToken stop)
    {
        if (await ReadScriptsAsync(stop) is { } scripts)
        {
            return [.. scripts.All.Select(script => script.Text)];
        }

        return Doveadm is null ? []
            : await Doveadm.ReadScriptsAsync(Name, stop)
                ?? throw new MoveException($"{Node.Id} does not show the user's Sieve scripts. Register its port sieve");
    }

    /// <summary>Returns no ids if the store offers no POP3.</summary>
    public async Task<List<string>> ReadUidlsAsync(CancellationToken stop) => HasPop3 ? await ByPop3Async(pop3 => pop3.UidlsAsync(stop), stop) : [];

    /// <summary>Gives each of these messages its digest, unless it is gone or cannot be read.</summary>
    public Task DigestAsync(IEnumerable<Mail> mail, CancellationToken stop)
    {
        List<Mail> all = [.. mail];
        Contents.Recall(all);
        return ReadEachFolderAsync(all, (session, messages) => Contents.DigestAsync(session, messages, stop), Contents.VisitFor, stop);
    }

    /// <summary>Removes the unreadable messages that the user has expunged since their listing. They are not damaged.</summary>
    public async Task RemoveExpungedAsync(List<Mail> mail, CancellationToken stop)
    {
        if (mail.Exists(one => one.IsUnreadable))
        {
            var listed = (await ReadAsync(stop)).AllMail().Select(one => (one.Folder.Name, one.Uid)).ToHashSet();
            mail.RemoveAll(one => one.IsUnreadable && !listed.Contains((one.Folder.Name, one.Uid)));
        }
    }

    /// <summary>Like <see cref="DigestAsync"/> for messages without a digest, whose contents are passed on in batches of one folder.</summary>
    public Task FetchAsync(List<Mail> mail, Func<List<FetchedMail>, Task> take, CancellationToken stop) =>
        ReadEachFolderAsync(mail, (session, messages) => Contents.ReadAsync(session, messages, take, stop), visitFor: null, stop);

    /// <summary>Courier writes UIDs and UIDVALIDITY down only at a SELECT. Until then it makes them up at each look.</summary>
    /// <exception cref="MoveException">A UIDVALIDITY changes all the same.</exception>
    public async Task SettleUidsAsync(CancellationToken stop)
    {
        var settled = await ByImapAsync(
            async session =>
            {
                foreach (var folder in (await session.ReadAsync(withMessages: false, stop)).Folders)
                {
                    var counters = (folder.Name, folder.UidValidity, folder.UidNext);
                    if (!_settled.Contains(counters) && (await session.Imap.RunAsync($"SELECT {ImapClient.Quote(folder.Name)}", stop)).Status == "OK")
                    {
                        await session.LeaveAsync(folder, stop);
                        _settled.Add(counters);
                    }
                }

                return await session.ReadAsync(withMessages: false, stop);
            },
            stop);
        RequireSameValidities(settled, await ReadAsync(stop, withMessages: false));
    }

    /// <summary>Compares two looks between which the user can hardly have replaced a folder.</summary>
    public void RequireSameValidities(Mailbox before, Mailbox after)
    {
        var validities = before.Folders.ToDictionary(folder => folder.Name, folder => folder.UidValidity);
        if (after.Folders.FirstOrDefault(folder => validities.GetValueOrDefault(folder.Name, folder.UidValidity) != folder.UidValidity) is { } changed)
        {
            throw new MoveException(
                $"the UIDVALIDITY of {PrintableText.Of(changed.Path)} changes from one check to the next, so no copy can keep its UIDs. "
                + $"See whether {node.Id} can write its indexes, or move the user with --via");
        }
    }

    // Only a Dovecot knows this item.
    private static async Task<bool> AnswersAsDovecotAsync(ImapClient imap, CancellationToken stop)
    {
        var hasGuid = false;
        await imap.RunAsync("STATUS INBOX (X-GUID)", "STATUS", data => hasGuid = data is [_, var items] && items.ItemOf("X-GUID") is not null, stop);
        return hasGuid;
    }

    private async Task ReadEachFolderAsync(
        List<Mail> mail, Func<ImapSession, List<Mail>, Task> read, Func<List<Mail>, FolderVisit>? visitFor, CancellationToken stop)
    {
        while (mail.Exists(one => one.IsUnread))
        {
            var hangUps = Contents.HangUps;
            try
            {
                await ByImapAsync(ReadAllAsync, stop);
                return;
            }
            catch (MoveException) when (Contents.HangUps > hangUps)
            {
                // A store that has gone fails the next login.
            }
        }

        async Task ReadAllAsync(ImapSession session)
        {
            var folders = mail.Where(one => one.IsUnread).GroupBy(one => one.Folder.Name).Select(folder => folder.ToList()).ToList();
            session.Imap.Plan(visitFor is null ? [] : folders.Select(visitFor));
            foreach (var messages in folders)
            {
                if ((await session.Imap.RunAsync(ImapClient.Examine(messages[0].Folder.Name), stop)).Status == "OK")
                {
                    await read(session, messages);
                }
                else
                {
                    messages.ForEach(one => one.IsUnreadable = true);
                }
            }
        }
    }

    private async Task<T> UseAsync<TClient, T>(
        MailProtocol protocol, KeptSession<TClient>? kept, Func<StoreWire, TClient> open, Func<TClient, Task<T>> work, CancellationToken stop)
        where TClient : class, IKeptSession
    {
        var client = (kept is null ? null : await kept.TakeAsync(stop)) ?? open(await logins.LogInAsync(node, protocol, name, stop));
        var isKept = false;
        try
        {
            var result = await work(client);
            isKept = kept is not null && await kept.TryKeepAsync(client, stop);
            return result;
        }
        finally
        {
            await (isKept ? ValueTask.CompletedTask : client.DisposeAsync());
        }
    }

    private async Task<T> NameErrorsAsync<T>(string word, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (MoveException exception) when (!exception.Data.Contains(nameof(Account)))
        {
            throw new MoveException($"{node.Id}, by {word}: {exception.Message}", exception) { Data = { [nameof(Account)] = node.Id } };
        }
    }
}
