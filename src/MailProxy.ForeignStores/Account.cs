using MailProxy.Moves.Ledger;
using MailProxy.Proxy;

namespace MailProxy.ForeignStores;

/// <summary>One user at one server. Errors name the store.</summary>
/// <param name="name">The name by which the store knows the user.</param>
/// <param name="doveadm">Null if the store has none, or the settings name no password for it.</param>
internal sealed class Account(StoreLogins logins, StoreNode node, string name, Doveadm? doveadm, CopyRecordLedger records)
{
    private HiddenNamespaces? _hidden;
    private KeptSession<ImapClient>? _imap;
    private KeptSession<SieveClient>? _sieve;

    public Doveadm? Doveadm => doveadm;

    public CopyRecordLedger Records => records;

    public DovecotFiles? Files { get; } = doveadm is null ? null : new(doveadm, name);

    public StoreKind Kind { get; } = StoreKinds.Of(node);

    public ContentReader Contents { get; } = new();

    public HandWrittenScript HandWritten => field ??= new(this);

    /// <summary>The damaged messages that a move leaves behind. No listing shows them.</summary>
    public IReadOnlyList<DamagedMail> Skipped { get; set; } = [];

    public StoreNode Node => node;

    public string Name => name;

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
        await (_imap?.EndAsync() ?? ValueTask.CompletedTask);
        await (_sieve?.EndAsync() ?? ValueTask.CompletedTask);
    }

    public Task<T> ByImapAsync<T>(Func<ImapSession, Task<T>> work, CancellationToken stop)
    {
        _hidden ??= Files is null ? null : new(doveadm!, Files, name);
        Task<T> InSessionAsync(ImapClient imap) => work(new(imap, Kind == StoreKind.Dovecot) { Hidden = _hidden, Skipped = Skipped });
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

    /// <summary>Returns null if the store offers no ManageSieve.</summary>
    public async Task<Scripts?> ReadScriptsAsync(CancellationToken stop) => HasSieve ? await BySieveAsync(sieve => sieve.ReadAsync(stop), stop) : null;

    /// <summary>Returns no ids if the store offers no POP3.</summary>
    public async Task<List<string>> ReadUidlsAsync(CancellationToken stop) => HasPop3 ? await ByPop3Async(pop3 => pop3.UidlsAsync(stop), stop) : [];

    /// <summary>Gives each of these messages its digest, unless it is gone or cannot be read.</summary>
    public async Task DigestAsync(IEnumerable<Mail> mail, CancellationToken stop)
    {
        var folders = mail.Where(one => one.Digest == 0).GroupBy(one => one.Folder.Name).Select(group => group.ToList()).ToList();
        if (folders.Count == 0)
        {
            return;
        }

        await ByImapAsync(
            async session =>
            {
                foreach (var messages in folders)
                {
                    var answer = await session.Imap.RunAsync($"EXAMINE {ImapClient.Quote(messages[0].Folder.Name)}", stop);
                    if (answer.Status == "OK")
                    {
                        await Contents.DigestAsync(session, messages, stop);
                    }
                    else
                    {
                        messages.ForEach(one => one.IsUnreadable = true);
                    }
                }
            },
            stop);
    }

    /// <summary>Courier writes UIDs and UIDVALIDITY down only at a SELECT. Until then it makes them up at each look.</summary>
    /// <exception cref="MoveException">A UIDVALIDITY changes all the same.</exception>
    public async Task SettleUidsAsync(CancellationToken stop)
    {
        var settled = await ByImapAsync(
            async session =>
            {
                foreach (var folder in (await session.ReadAsync(withMessages: false, stop)).Folders)
                {
                    if ((await session.Imap.RunAsync($"SELECT {ImapClient.Quote(folder.Name)}", stop)).Status == "OK")
                    {
                        await session.LeaveAsync(folder, stop);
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
                $"the UIDVALIDITY of {PrintableText.Of(changed.Path)} changes from one look to the next, so no copy can keep its UIDs. "
                + $"See whether {node.Id} can write its indexes, or move the user with --via");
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
