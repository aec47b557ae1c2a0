using System.Runtime.CompilerServices;

namespace MailProxy.MoveApi;

/// <summary>
/// Reads a user's live mail or old copy by the export routes, in short requests.
/// Each method throws <see cref="StoreMoveException"/>.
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
            if (await UnlessGoneAsync(AskForDigestsAsync(name.Mailbox, stop)) is { } digests)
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

    private static async Task<Dictionary<uint, UInt128>?> UnlessGoneAsync(Task<Dictionary<uint, UInt128>> reading)
    {
        try
        {
            return await reading;
        }
        catch (StoreMoveException refusal) when (refusal.Code == RefusalCodes.Gone)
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
