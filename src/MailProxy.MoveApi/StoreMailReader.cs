using System.Net;
using System.Runtime.CompilerServices;

namespace MailProxy.MoveApi;

/// <summary>
/// Reads a user's live mail or old copy by the export routes, in short requests, at a store of any version. Each method
/// throws <see cref="StoreMoveException"/>.
/// </summary>
public sealed class StoreMailReader(StoreMoveClient client, string user)
{
    // The head's route demands the id of a move, but only to tell of its hold.
    private const string NoMove = "none";

    public Task<ExportHead> HeadAsync(CancellationToken stop) => client.HeadAsync(user, NoMove, stop);

    /// <summary>Makes the store read each message.</summary>
    public async Task<LiveMail> DigestAsync(CancellationToken stop)
    {
        var head = await HeadAsync(stop);
        List<LiveFolder> folders = [];
        foreach (var name in head.Names.Where(name => name.Mailbox != 0))
        {
            // Stores up to commit e2ebe377 have no route for digests.
            var digests = await UnlessGoneAsync(AskForDigestsAsync(name.Mailbox, stop))
                ?? await UnlessGoneAsync(DigestHereAsync(name.Mailbox, stop));
            if (digests is not null)
            {
                folders.Add(new(name.Name, name.UidValidity, name.UidNext, digests));
            }
        }

        return new(head.Store, folders, CopyComparison.DigestsOf(head.Scripts), head.Run);
    }

    public async Task<OldCopySize> WeighAsync(CancellationToken stop)
    {
        var size = new OldCopySize(null, 0, 0);
        foreach (var name in (await HeadAsync(stop)).Names.Where(name => name.Mailbox != 0))
        {
            await foreach (var message in ListAsync(name.Mailbox, stop))
            {
                size = new(null, size.Messages + 1, size.Octets + message.Size);
            }
        }

        return size;
    }

    /// <param name="head">Names the folders and has the scripts.</param>
    /// <param name="isWanted">Gets a folder's name and a UID.</param>
    public async IAsyncEnumerable<MailItem> ReadAsync(
        ExportHead head, Func<string, uint, bool> isWanted, [EnumeratorCancellation] CancellationToken stop)
    {
        foreach (var name in head.Names.Where(name => name.Mailbox != 0))
        {
            yield return new MailboxItem(user, name.Name, (SpecialUse)name.SpecialUse, name.UidValidity, name.UidNext);
            await foreach (var message in ListAsync(name.Mailbox, stop).Where(message => isWanted(name.Name, message.Uid)))
            {
                if (await client.ContentAsync(user, name.Mailbox, message.Uid, stop) is not { } content)
                {
                    yield return new DamagedItem(user, name.Name, message.Uid, "It cannot be read.");
                    continue;
                }

                yield return new MessageItem(message.Uid, (MessageFlags)message.Flags, message.Keywords, message.InternalDate)
                {
                    Content = new MemoryStream(content),
                };
            }
        }

        if (head.Scripts is { Texts.IsEmpty: false } scripts)
        {
            yield return new ScriptsItem(user, scripts);
        }
    }

    private static async Task<Dictionary<uint, UInt128>?> UnlessGoneAsync(Task<Dictionary<uint, UInt128>> reading)
    {
        try
        {
            return await reading;
        }
        catch (StoreMoveException refusal) when (refusal.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private static uint Advance(uint after, IEnumerable<uint> uids)
    {
        var last = uids.DefaultIfEmpty().Max();
        if (last <= after)
        {
            throw new StoreMoveException("The store's list of messages does not advance. Check its version and its log.");
        }

        return last;
    }

    private async Task<Dictionary<uint, UInt128>> AskForDigestsAsync(ulong mailbox, CancellationToken stop)
    {
        Dictionary<uint, UInt128> digests = [];
        uint after = 0;
        while (true)
        {
            var page = await client.DigestsAsync(user, mailbox, after, stop);
            foreach (var (uid, digest) in page.Messages)
            {
                digests[uid] = digest;
            }

            if (page.IsLast)
            {
                return digests;
            }

            after = Advance(after, page.Messages.Keys);
        }
    }

    private async Task<Dictionary<uint, UInt128>> DigestHereAsync(ulong mailbox, CancellationToken stop)
    {
        Dictionary<uint, UInt128> digests = [];
        await foreach (var message in ListAsync(mailbox, stop))
        {
            var content = await client.ContentAsync(user, mailbox, message.Uid, stop);
            digests[message.Uid] = content is null ? 0 : MailDigest.Of(content);
        }

        return digests;
    }

    private async IAsyncEnumerable<ListedMessage> ListAsync(ulong mailbox, [EnumeratorCancellation] CancellationToken stop)
    {
        uint after = 0;
        while (true)
        {
            var page = await client.ListMessagesAsync(user, mailbox, after, stop);
            foreach (var message in page.Messages)
            {
                yield return message;
            }

            if (page.IsLast)
            {
                yield break;
            }

            after = Advance(after, page.Messages.Select(message => message.Uid));
        }
    }
}
