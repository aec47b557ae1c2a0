namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>What the live store has handed out just now, beside a copy in which mail is to be deleted.</summary>
internal sealed class Review
{
    private HashSet<UInt128> _digests = [];
    private HashSet<UInt128> _unreadableGuids = [];
    private ILookup<string, Mail>? _goingByFolder;
    private ILookup<string, Mail>? _presentByFolder;

    private Review(OldCopy copy, Account live, Mailbox mailbox)
    {
        Copy = copy;
        Live = live;
        LiveMailbox = mailbox;
    }

    public OldCopy Copy { get; }

    public Account Live { get; }

    public Mailbox LiveMailbox { get; private set; }

    /// <summary>The messages of <see cref="LiveMailbox"/>.</summary>
    public List<Mail> Present { get; private set; } = [];

    public Scripts CopyScripts { get; private set; } = Scripts.None;

    public Scripts LiveScripts { get; private set; } = Scripts.None;

    /// <summary>The copy's messages that the deleter will expunge or refile.</summary>
    public List<Mail> Going { get; private set; } = [];

    /// <summary>Those whose content the live store has not handed out.</summary>
    public List<Mail> Missing => Going.FindAll(mail => !_digests.Contains(mail.Digest) && Copy.IsUsers(mail));

    public List<Script> MissingScripts => [.. CopyScripts.All.Where(script => !LiveScripts.Has(script) && script.Digest != Probes.Script.Digest)];

    public bool LiveShowsProbe => Present.Exists(mail => mail.Digest == Probes.MessageDigest && mail.Folder.Name == "INBOX");

    /// <summary>A mirror leaves a message that has the same place and GUID at both stores, so its content need not be read.</summary>
    /// <param name="readsCommon">True to compare such contents too, because this move has not copied them.</param>
    public static Task<Review> ForMirrorAsync(OldCopy copy, Account live, Mailbox mailbox, bool readsCommon, CancellationToken stop)
    {
        var review = new Review(copy, live, mailbox);
        return review.ReadAsync(() => review.CompareForMirrorAsync(readsCommon, stop), stop);
    }

    /// <summary>Before a purge, only contents count. Dovecot tells GUID and size also of a message whose file is gone.</summary>
    public static async Task<Review> ForPurgeAsync(OldCopy copy, Account live, CancellationToken stop)
    {
        var review = new Review(copy, live, await live.ReadAsync(stop)) { Going = copy.Mail };
        return await review.ReadAsync(() => Task.WhenAll(copy.Account.DigestAsync(copy.Mail, stop), live.DigestAsync(review.Present, stop)), stop);
    }

    /// <summary>In an erasure no store is live, so everything is missing.</summary>
    public static async Task<Review> ForErasureAsync(OldCopy copy, CancellationToken stop)
    {
        await copy.Account.DigestAsync(copy.Mail, stop);
        return new(copy, copy.Account, OldCopy.Empty(copy.Account).Mailbox)
        {
            Going = copy.Mail,
            CopyScripts = await copy.Account.ReadScriptsAsync(stop) ?? Scripts.None,
        };
    }

    public IEnumerable<Mail> GoingIn(Folder copy) => (_goingByFolder ??= Going.ToLookup(mail => mail.Folder.Name))[copy.Name];

    public IEnumerable<Mail> PresentIn(Folder live) => (_presentByFolder ??= Present.ToLookup(mail => mail.Folder.Name))[live.Name];

    /// <summary>True if the live store lists the message, in any folder, and has not handed it out.</summary>
    public bool LiveCannotRead(Mail mail) => _unreadableGuids.Contains(mail.Message.Guid);

    public LiveMail ToLiveMail() => LiveMailbox.ToLiveMail(Live.Node.Id, Present, LiveScripts);

    private async Task<Review> ReadAsync(Func<Task> compare, CancellationToken stop)
    {
        await CompareAsync(compare, stop);
        if (Missing.Count > 0)
        {
            // The user may have moved a message into a folder that had been read already.
            LiveMailbox = await Live.ReadSyncedAsync(stop);
            await CompareAsync(compare, stop);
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
            await CompareAsync(compare, stop);
        }

        return this;
    }

    private async Task CompareAsync(Func<Task> compare, CancellationToken stop)
    {
        Present = LiveMailbox.AllMail();
        await compare();
        await Live.RemoveExpungedAsync(Present, stop);
        _digests = [.. Present.Select(mail => mail.Digest).Where(digest => digest != 0)];
        _unreadableGuids = [.. Present.Where(mail => mail.IsUnreadable).Select(mail => mail.Message.Guid).Where(guid => guid != 0)];
    }

    private async Task CompareForMirrorAsync(bool readsCommon, CancellationToken stop)
    {
        if (readsCommon)
        {
            await ReadAtBothAsync(Copy.Mail, stop);
        }

        // This reads the contents of all messages that their GUIDs do not pair.
        await Matching.FindUnpairedAsync(Copy.Account, Copy.Mail, Live, Present, stop);
        Going = [];
        foreach (var (mail, original) in Matching.InPlace(Copy.Mail, LiveMailbox, Present))
        {
            var hasSameGuid = mail.Message.Guid != 0 && mail.Message.Guid == original?.Message.Guid;
            var areRead = mail.Digest != 0 && original is not null && original.Digest != 0;
            var stays = areRead ? mail.Digest == original!.Digest : hasSameGuid && !mail.IsUnreadable;
            if (!stays)
            {
                Going.Add(mail);
            }
        }

        await ReadAtBothAsync(Going, stop);

        // A merge gives a new GUID to the message that it adds beside an unreadable one.
        var read = Present.Where(mail => mail.Digest != 0).Select(mail => mail.Digest).ToHashSet();
        var sizes = Going.Where(mail => !read.Contains(mail.Digest)).Select(mail => mail.Message.Size).ToHashSet();
        await Live.DigestAsync(Present.FindAll(mail => mail.IsUnread && sizes.Contains(mail.Message.Size)), stop);
    }

    private Task ReadAtBothAsync(List<Mail> copied, CancellationToken stop)
    {
        var guids = copied.Select(mail => mail.Message.Guid).Where(guid => guid != 0).ToHashSet();
        var originals = guids.Count == 0 ? [] : Present.FindAll(mail => guids.Contains(mail.Message.Guid));
        return Task.WhenAll(Copy.Account.DigestAsync(copied, stop), Live.DigestAsync(originals, stop));
    }
}
