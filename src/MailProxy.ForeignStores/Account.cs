using MailProxy.Proxy;

namespace MailProxy.ForeignStores;

/// <summary>One user at one server. Errors name the store.</summary>
/// <param name="name">The name by which the store knows the user.</param>
internal sealed class Account(StoreLogins logins, StoreNode node, string name)
{
    public StoreNode Node => node;

    public string Name => name;

    public bool HasPop3 => node.Ports.ContainsKey(StoreService.Pop3) || node.Ports.ContainsKey(StoreService.Pop3s);

    public bool HasSieve => node.Ports.ContainsKey(StoreService.Sieve);

    public Task<T> ByImapAsync<T>(Func<ImapSession, Task<T>> work, CancellationToken stop) =>
        UseAsync(MailProtocol.Imap, "IMAP", wire => new ImapSession(new ImapClient(wire)), work, stop);

    public Task<T> ByPop3Async<T>(Func<Pop3Client, Task<T>> work, CancellationToken stop) =>
        UseAsync(MailProtocol.Pop3, "POP3", wire => new Pop3Client(wire), work, stop);

    public Task<T> BySieveAsync<T>(Func<SieveClient, Task<T>> work, CancellationToken stop) =>
        UseAsync(MailProtocol.Sieve, "ManageSieve", wire => new SieveClient(wire), work, stop);

    public Task<Mailbox> ReadAsync(CancellationToken stop, bool withMessages = true) => ByImapAsync(session => session.ReadAsync(withMessages, stop), stop);

    /// <summary>Returns null if the store offers no ManageSieve.</summary>
    public async Task<UserScripts?> ReadScriptsAsync(CancellationToken stop) => HasSieve ? await BySieveAsync(sieve => sieve.ReadAsync(stop), stop) : null;

    /// <summary>Returns no ids if the store offers no POP3.</summary>
    public async Task<List<string>> ReadUidlsAsync(CancellationToken stop) => HasPop3 ? await ByPop3Async(pop3 => pop3.UidlsAsync(stop), stop) : [];

    /// <summary>Reads the start of each message, to tell a copy from other mail.</summary>
    /// <param name="from">Leaves out the messages below these UIDs; null for none.</param>
    public async Task<List<MailFolder>> ReadDigestsAsync(IEnumerable<Folder> folders, CancellationToken stop, Watermarks? from = null)
    {
        await using var reader = await logins.OpenReaderAsync(node, name, stop);
        var found = new List<MailFolder>();
        foreach (var folder in folders)
        {
            var first = Math.Max(1, from?.Of(folder) ?? 1);
            if (await reader.ReadAsync(folder.Name, first, stop) is { } read)
            {
                found.Add(read with { Guid = null, Name = folder.Path, Messages = read.Messages.Where(message => message.Key >= first).ToDictionary() });
            }
        }

        return found;
    }

    private async Task<T> UseAsync<TClient, T>(
        MailProtocol protocol, string word, Func<StoreWire, TClient> open, Func<TClient, Task<T>> work, CancellationToken stop)
        where TClient : IAsyncDisposable
    {
        try
        {
            await using var client = open(await logins.LogInAsync(node, protocol, name, stop));
            return await work(client);
        }
        catch (MoveException exception) when (!exception.Data.Contains(nameof(Account)))
        {
            throw new MoveException($"{node.Id}, by {word}: {exception.Message}", exception) { Data = { [nameof(Account)] = node.Id } };
        }
    }
}
