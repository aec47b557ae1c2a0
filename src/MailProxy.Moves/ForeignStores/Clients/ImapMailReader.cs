using System.Buffers.Binary;
using System.Security.Cryptography;
using static MailProxy.Moves.ForeignStores.Clients.ImapClient;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Reads a user's folders at any IMAP store, for the check before a copy command. No method changes a message.</summary>
internal sealed class ImapMailReader(ImapClient imap, bool isDovecot) : IAsyncDisposable
{
    // A message's first octets have its newest Received lines, which differ for each delivery. Reading whole messages would take as long as a copy.
    private const int DigestOctets = 2_048;

    /// <summary>Takes over a connection after its login.</summary>
    public static async Task<ImapMailReader> OpenAsync(ImapClient imap, CancellationToken cancellationToken)
    {
        try
        {
            var isDovecot = false;
            await imap.RunAsync("ID NIL", "ID", data => isDovecot = data is [var id] && id.ValueOf("name") == "Dovecot", cancellationToken);
            return new ImapMailReader(imap, isDovecot);
        }
        catch
        {
            await imap.DisposeAsync();
            throw;
        }
    }

    /// <summary>Lists the user's own folders that can have messages. Shared folders are left out.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        var (spaces, listed) = await new ImapSession(imap).ReadNamesAsync(cancellationToken);
        (string Prefix, string Root)[] shared =
        [
            .. from space in spaces.Lists.Skip(1).SelectMany(list => list.Items)
               where space.Items is [{ Text.Length: > 0 }, _, ..]
               select (space.Items[0].Text, space.Items[0].Text.TrimEnd(space.Items[1].Text.FirstOrDefault())),
        ];
        return
        [
            .. listed.Where(line => ImapSession.IsSelectable(line.Flags)).Select(line => line.Name).Distinct()
                .Where(name => !Array.Exists(shared, space => name == space.Root || name.StartsWith(space.Prefix, StringComparison.Ordinal))),
        ];
    }

    /// <summary>Returns null if the folder is gone.</summary>
    public async Task<MailFolder?> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        // UIDNEXT is read before the messages. So a UID below it that the list lacks was expunged, and is not just too new.
        var status = new ImapData("", []);
        var answer = await imap.RunAsync(
            $"STATUS {Quote(folder)} (MESSAGES UIDVALIDITY UIDNEXT{(isDovecot ? " X-GUID" : "")})", "STATUS",
            data => status = data is [_, var items] ? items : status, cancellationToken);
        if (answer.Status == "NO" && !(await ListAsync(cancellationToken)).Contains(folder))
        {
            return null;
        }

        Require(answer, folder);
        var messages = new Dictionary<uint, UInt128>();
        if (status.NumberOf("MESSAGES") > 0)
        {
            Require(await imap.RunAsync($"EXAMINE {Quote(folder)}", cancellationToken), folder);
            Require(await imap.RunAsync($"UID FETCH 1:* (RFC822.SIZE BODY.PEEK[]<0.{DigestOctets}>)", "FETCH", Take, cancellationToken), folder);
        }

        return new MailFolder(folder, status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"), status.ValueOf("X-GUID"), messages);

        // A response without a body only tells of flags that another session has changed.
        void Take(ImapData[] data)
        {
            if (data is [var items] && (items.ValueOf("BODY[]<0>") ?? items.ValueOf("BODY[]")) is { } start)
            {
                var digest = SHA256.HashData(Encoding.Latin1.GetBytes($"{items.ValueOf("RFC822.SIZE")} {start}"));
                messages[items.NumberOf("UID")] = BinaryPrimitives.ReadUInt128LittleEndian(digest);
            }
        }
    }

    // Dovecot always lists INBOX, and STATUS, EXAMINE and NOTIFY create it. But it adds \Subscribed to the line (RFC 5258 3.2) only if the INBOX is on disk.
    // Every other answer counts as an INBOX that exists, because the caller then reads it.
    /// <summary>
    /// True if the store lists an INBOX that it would create only when somebody reads it. To find out, this method may subscribe to INBOX.
    /// </summary>
    /// <param name="keepSubscription">Asked after such a subscription. If it returns false, the subscription is ended.</param>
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
}

/// <param name="Name">The name as the store sends it, with one character for each octet.</param>
/// <param name="Guid">Dovecot's id of the folder, which its copies keep. Null at other stores.</param>
/// <param name="Messages">A digest of each message, by UID. It covers the size and the first octets.</param>
internal sealed record MailFolder(string Name, uint UidValidity, uint UidNext, string? Guid, IReadOnlyDictionary<uint, UInt128> Messages);
