namespace MailProxy.Store.Engine.Moves;

/// <summary>Reads a user's mail for another store, even while this store does not serve the user.</summary>
internal sealed class UserExport(StoreParts parts, string user)
{
    /// <summary>The maximum number of messages in a page. A page takes a few hundred kilobytes, because it leaves out the messages' content.</summary>
    public const int PageMessages = 256;

    // The maximum number of entries in a page of recent deliveries. Each entry takes about 70 octets in JSON.
    private const int PageCopies = 4_096;

    // A page of digests ends at either limit, so that a slow disk answers within the client's time limit.
    private const int PageDigests = 1_024;
    private const long PageOctets = 64 * 1024 * 1024;

    /// <summary>Reads the user's mailbox names and their counters.</summary>
    public ExportHead Head(string move, string store)
    {
        // The id of the hold (a pause in serving the user) is read before the mailbox names. If the same hold is still in force later, the caller knows that
        // the names have not changed in between.
        var hold = parts.Gate.Hold(user) is { } held && held.Move == move ? held.Id
            : parts.Gate.Record(user).Fence is { } fence && fence.Move == move ? fence.Hold : null;
        return parts.Users.Read(user, state => new ExportHead(
            user,
            store,
            hold,
            (uint)parts.Sequences.LastUidValidity,
            [.. state.Mailboxes.Select(pair => Describe(pair.Key, pair.Value))],
            [.. state.Subscriptions],
            parts.Filters.ReadScripts(user),
            parts.Filters.ReadAnswered(user) ?? [],
            parts.Filters.ReadUidls(user),
            parts.Gate.Run,
            parts.Gate.Record(user).Activated));
    }

    /// <summary>Reads a page of a mailbox's changed messages. Returns null if the mailbox does not exist.</summary>
    public ExportPage? Changes(ulong mailbox, ulong since, uint after, CancellationToken cancellationToken) => WithMailbox(mailbox, state =>
    {
        List<ExportedMessage> messages = [];
        using var digests = new ContentDigests(parts);
        var isLast = true;
        foreach (var entry in state.Snapshot.Messages)
        {
            if (entry.Uid <= after || (since > 0 && entry.ModSeq <= since))
            {
                continue;
            }

            if (messages.Count == PageMessages)
            {
                isLast = false;
                break;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (DigestOf(digests, state, entry.Uid) is { } digest)
            {
                messages.Add(new(entry.Uid, entry.ModSeq, (ushort)entry.Flags, entry.Keywords, entry.InternalDate, entry.Size, digest, entry.Saved));
            }
        }

        return new ExportPage(messages, isLast);
    });

    /// <summary>Reads the content of the next messages, and returns their digests. Returns null if the mailbox does not exist.</summary>
    public DigestPage? Digests(ulong mailbox, uint after, CancellationToken stop) => WithMailbox(mailbox, state =>
    {
        Dictionary<uint, UInt128> digests = [];
        long octets = 0;
        foreach (var entry in state.Snapshot.Messages.Where(entry => entry.Uid > after))
        {
            if (digests.Count == PageDigests || octets >= PageOctets)
            {
                return new DigestPage(digests, IsLast: false);
            }

            stop.ThrowIfCancellationRequested();
            try
            {
                using var content = parts.OpenContent(state, entry.Uid);
                if (content is not null)
                {
                    digests[entry.Uid] = MailDigest.Of(content);
                    octets += entry.Size;
                }
            }
            catch (DamagedContentException)
            {
                digests[entry.Uid] = 0;
            }
        }

        return new DigestPage(digests, IsLast: true);
    });

    /// <summary>Reads a page of the user's recent deliveries, which help the other store to recognize repeated messages.</summary>
    /// <param name="after">The last digest of the previous page, or an empty array for the first page.</param>
    /// <param name="since">Deliveries before this time are left out. The unit is seconds since 1970, by this store's clock.</param>
    public ExportDeliveries Deliveries(byte[] after, long since)
    {
        // The next request asks for the entries since "now". The clock is read before the entries, so that the two requests leave no gap.
        var now = parts.Deliveries.Now;
        (var copies, var isLast) = parts.Deliveries.Read(user, after, PageCopies, since);
        return new(copies, isLast, now);
    }

    /// <summary>Returns all UIDs of a mailbox, or null if the mailbox does not exist.</summary>
    public ExportUids? Uids(ulong mailbox) => WithMailbox(mailbox, state => ExportUids.From(state.Snapshot.Messages.Select(entry => entry.Uid)));

    /// <summary>Opens a message's content. Returns null if the message is gone.</summary>
    /// <exception cref="DamagedContentException">The message is damaged.</exception>
    public Stream? OpenContent(ulong mailbox, uint uid) => WithMailbox(mailbox, state => parts.OpenWhole(state, uid));

    // A damaged message is listed with a digest that nothing matches. The other store learns of the damage when it asks for the content.
    private static byte[]? DigestOf(ContentDigests digests, MailboxState mailbox, uint uid)
    {
        try
        {
            return digests.Of(mailbox, uid);
        }
        catch (DamagedContentException)
        {
            return new byte[SHA256.HashSizeInBytes];
        }
    }

    private static ExportedName Describe(string name, MailboxNode node)
    {
        var counters = node.Mailbox?.Counters ?? default;
        return new(
            name, (byte)node.SpecialUse, node.Mailbox?.Id ?? 0, node.Mailbox?.UidValidity ?? 0, counters.FreeUid, counters.HighestModSeq, counters.FirstRecent);
    }

    private T? WithMailbox<T>(ulong id, Func<MailboxState, T?> read)
        where T : class => parts.Users.Read(user, state =>
    {
        if (state.Mailboxes.Values.FirstOrDefault(node => node.Mailbox?.Id == id)?.Mailbox is not { } mailbox)
        {
            return null;
        }

        parts.Loaded.Load(mailbox);
        try
        {
            return read(mailbox);
        }
        finally
        {
            parts.Loaded.Release(mailbox);
        }
    });
}
