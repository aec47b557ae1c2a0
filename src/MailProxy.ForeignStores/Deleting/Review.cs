namespace MailProxy.ForeignStores.Deleting;

/// <summary>What the live store has handed out just now, beside a copy in which mail is to be deleted.</summary>
internal sealed class Review
{
    private readonly HashSet<UInt128> _digests = [];
    private readonly HashSet<UInt128> _guids = [];

    private Review(OldCopy copy, Account live, Mailbox mailbox)
    {
        Copy = copy;
        Live = live;
        LiveMailbox = mailbox;
    }

    public OldCopy Copy { get; }

    public Account Live { get; }

    public Mailbox LiveMailbox { get; private set; }

    public Scripts CopyScripts { get; private set; } = Scripts.None;

    public Scripts LiveScripts { get; private set; } = Scripts.None;

    /// <summary>The messages for which the live store has no copy of their own. It may have one with the same content.</summary>
    public List<Mail> Unpaired { get; private set; } = [];

    /// <summary>The messages whose content the live store lacks.</summary>
    public List<Mail> Missing => Unpaired.FindAll(mail => !LiveHas(mail) && Copy.IsUsers(mail));

    public List<Script> MissingScripts => [.. CopyScripts.All.Where(script => !LiveScripts.Has(script) && script.Digest != Probes.Script.Digest)];

    public bool LiveShowsProbe => _digests.Contains(Probes.MessageDigest);

    /// <summary>Before a mirroring pass, equal GUIDs and sizes count as equal contents.</summary>
    public static Task<Review> ForMirrorAsync(OldCopy copy, Account live, Mailbox mailbox, CancellationToken stop) =>
        new Review(copy, live, mailbox).ReadAsync(trustsGuids: true, stop);

    /// <summary>Before a purge, only contents count. Dovecot tells GUID and size also of a message whose file is gone.</summary>
    public static async Task<Review> ForPurgeAsync(OldCopy copy, Account live, CancellationToken stop) =>
        await new Review(copy, live, await live.ReadAsync(stop)).ReadAsync(trustsGuids: false, stop);

    /// <summary>In an erasure no store is live, so everything is missing.</summary>
    public static async Task<Review> ForErasureAsync(OldCopy copy, CancellationToken stop)
    {
        await copy.Account.DigestAsync(copy.Mail, stop);
        return new(copy, copy.Account, OldCopy.Empty(copy.Account).Mailbox)
        {
            Unpaired = copy.Mail,
            CopyScripts = await copy.Account.ReadScriptsAsync(stop) ?? Scripts.None,
        };
    }

    public bool LiveHas(Mail mail) => _digests.Contains(mail.Digest) || _guids.Contains(mail.Message.Guid);

    private async Task<Review> ReadAsync(bool trustsGuids, CancellationToken stop)
    {
        await CompareAsync(trustsGuids, stop);
        if (Missing.Count > 0)
        {
            // The user may have moved a message into a folder that had been read already.
            LiveMailbox = await Live.ReadAsync(stop);
            await CompareAsync(trustsGuids, stop);
        }

        CopyScripts = await Copy.Account.ReadScriptsAsync(stop) ?? Scripts.None;
        if (CopyScripts.All.Count > 0)
        {
            LiveScripts = await Live.ReadScriptsAsync(stop) ?? Scripts.None;
        }

        if (MissingScripts.Count > 0)
        {
            // The INBOX tells whether the user has deleted them. A look from before the loss of a disk would say so too.
            LiveMailbox = await Live.ReadAsync(stop);
            await CompareAsync(trustsGuids, stop);
        }

        return this;
    }

    private async Task CompareAsync(bool trustsGuids, CancellationToken stop)
    {
        var present = LiveMailbox.AllMail();
        _guids.Clear();
        _digests.Clear();
        if (trustsGuids)
        {
            Unpaired = await Matching.FindUnpairedAsync(Copy.Account, Copy.Mail, Live, present, stop);
            _guids.EnsureCapacity(present.Count);
            _guids.UnionWith(present.Select(mail => mail.Message.Guid).Where(guid => guid != 0));
        }
        else
        {
            await Task.WhenAll(Copy.Account.DigestAsync(Copy.Mail, stop), Live.DigestAsync(present, stop));
            Unpaired = Matching.FindUnpaired(Copy.Mail, present);
        }

        _digests.UnionWith(present.Select(mail => mail.Digest).Where(digest => digest != 0));
    }
}
