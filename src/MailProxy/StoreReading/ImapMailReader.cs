using System.Buffers.Binary;
using System.Security.Cryptography;
using MailProxy.Moves.Copying;
using MailProxy.Protocols.Imap;
using MailProxy.Transport.Portable;

namespace MailProxy.StoreReading;

/// <summary>Reads a user's folders at any IMAP store, for the check before a copy command.</summary>
internal sealed class ImapMailReader(ImapClient imap, bool isDovecot) : IMailReader
{
    // A message's first octets have its newest Received lines, which differ for each delivery. Reading whole messages would take as long as a copy.
    private const int DigestOctets = 2_048;
    private const int MaxFolders = 100_000;

    /// <summary>Logs in with the settings of a proxy.</summary>
    /// <exception cref="MoveException">The login failed.</exception>
    public static async Task<IMailReader> LogInAsync(
        ProxyConfig config, StoreTlsIdentity tls, StoreNode store, string user, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(config.Limits.StoreLogin, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        ImapClient? imap = null;
        try
        {
            using var tokens = config.Stores.TokenKeyFile is { Length: > 0 } key
                ? new StoreTokenSigner(key, config.Stores.TokenIssuer, NullLogger.Instance, time) : null;
            var login = new Proxy.Imap.ImapStoreLogin(new PortableTransport(time), config.Stores, tls, CredentialFiles.MasterAccount(config.Stores), tokens);
            imap = new ImapClient(await login.LogInAsync(store, user, either.Token), time);
            var isDovecot = false;
            await imap.RunAsync("ID NIL", "ID", data => isDovecot = data is [var id] && id.ValueOf("name") == "Dovecot", either.Token);
            (var reader, imap) = (new ImapMailReader(imap, isDovecot), null);
            return reader;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new MoveException($"no answer within {config.Limits.StoreLogin.TotalSeconds:0.#} s");
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or CertificateFileException or SocketException or ConnectionAbortedException)
        {
            throw new MoveException(PrintableText.Of(exception.Message), exception);
        }
        finally
        {
            await (imap?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        // RFC 2342 5: the second and third list name the namespaces of other users and of shared folders. A store without NAMESPACE answers BAD.
        (string Prefix, string Root)[] shared = [];
        await imap.RunAsync(
            "NAMESPACE", "NAMESPACE",
            data => shared =
            [
                .. from space in data.Skip(1).SelectMany(list => list.Items)
                   where space.Items is [{ Text.Length: > 0 }, _, ..]
                   select (space.Items[0].Text, space.Items[0].Text.TrimEnd(space.Items[1].Text.FirstOrDefault())),
            ],
            cancellationToken);
        var names = new HashSet<string>(StringComparer.Ordinal);
        Require(await imap.RunAsync("LIST \"\" \"*\"", "LIST", Take, cancellationToken), "LIST");
        return [.. names];

        void Take(ImapData[] data)
        {
            if (data is not [var flags, _, var name, ..] || names.Count == MaxFolders)
            {
                throw new MoveException($"the list of folders is malformed, or has more than {MaxFolders} entries");
            }

            if (!flags.Has(@"\Noselect") && !flags.Has(@"\NonExistent")
                && !Array.Exists(shared, space => name.Text == space.Root || name.Text.StartsWith(space.Prefix, StringComparison.Ordinal)))
            {
                names.Add(name.Is("INBOX") ? "INBOX" : name.Text);
            }
        }
    }

    public async Task<MailFolder?> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        // UIDNEXT is read before the messages. So a UID below it that the list lacks was expunged, and is not just too new.
        var status = new ImapData("", []);
        var answer = await imap.RunAsync(
            $"STATUS {ImapClient.Quote(folder)} (MESSAGES UIDVALIDITY UIDNEXT{(isDovecot ? " X-GUID" : "")})", "STATUS",
            data => status = data is [_, var items] ? items : status, cancellationToken);
        if (answer.Status == "NO" && !(await ListAsync(cancellationToken)).Contains(folder))
        {
            return null;
        }

        Require(answer, folder);
        var messages = new Dictionary<uint, UInt128>();
        if (Number(status, "MESSAGES") > 0)
        {
            Require(await imap.RunAsync($"EXAMINE {ImapClient.Quote(folder)}", cancellationToken), folder);
            Require(await imap.RunAsync($"UID FETCH 1:* (RFC822.SIZE BODY.PEEK[]<0.{DigestOctets}>)", "FETCH", Take, cancellationToken), folder);
        }

        return new MailFolder(folder, Number(status, "UIDVALIDITY"), Number(status, "UIDNEXT"), status.ValueOf("X-GUID"), messages);

        // A response without a body only tells of flags that another session has changed.
        void Take(ImapData[] data)
        {
            if (data is [var items] && (items.ValueOf("BODY[]<0>") ?? items.ValueOf("BODY[]")) is { } start)
            {
                var digest = SHA256.HashData(Encoding.Latin1.GetBytes($"{items.ValueOf("RFC822.SIZE")} {start}"));
                messages[Number(items, "UID")] = BinaryPrimitives.ReadUInt128LittleEndian(digest);
            }
        }
    }

    // Dovecot always lists INBOX, and STATUS, EXAMINE and NOTIFY create it. But it adds \Subscribed to the line (RFC 5258 3.2) only if the INBOX is on disk.
    // Every other answer counts as an INBOX that exists, because the caller then reads it.
    public async Task<bool> LacksInboxAsync(Func<Task<bool>> keepSubscription, CancellationToken cancellationToken)
    {
        if (!isDovecot)
        {
            return false;
        }

        var wasSubscribed = await IsInboxSubscribedAsync(cancellationToken);
        if (!wasSubscribed && (await imap.RunAsync("SUBSCRIBE INBOX", cancellationToken)).Status != "OK")
        {
            return false;
        }

        var lines = new List<ImapData[]>();
        var answer = await imap.RunAsync("LIST \"\" INBOX RETURN (SUBSCRIBED)", "LIST", lines.Add, cancellationToken);
        var isMissing = answer.Status == "OK" && lines is [[var flags, ..]] && !flags.Has(@"\Subscribed") && await IsInboxSubscribedAsync(cancellationToken);
        if (!wasSubscribed && !await keepSubscription())
        {
            await imap.RunAsync("UNSUBSCRIBE INBOX", cancellationToken);
        }

        return isMissing;
    }

    public async Task<bool> IsInboxSubscribedAsync(CancellationToken cancellationToken)
    {
        var isListed = false;
        Require(
            await imap.RunAsync("LSUB \"\" INBOX", "LSUB", data => isListed |= data is [var flags, ..] && !flags.Has(@"\Noselect"), cancellationToken), "LSUB");
        return isListed;
    }

    public ValueTask DisposeAsync() => imap.DisposeAsync();

    private static uint Number(ImapData items, string name) =>
        uint.TryParse(items.ValueOf(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new MoveException($"the store's answer lacks {name}");

    private static void Require(ImapResponse answer, string what)
    {
        if (answer.Status != "OK")
        {
            throw new MoveException(PrintableText.Of($"{what}: {answer.Status} {answer.Text}"));
        }
    }
}
