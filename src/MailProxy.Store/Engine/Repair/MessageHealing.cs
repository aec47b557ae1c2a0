using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Repair;

/// <summary>Finds one user's messages by their content, and gives damaged ones the content of a good copy. They keep mailbox, UID and flags.</summary>
internal sealed class MessageHealing : IDisposable
{
    private readonly StoreParts _parts;
    private readonly UserState _user;

    // The user's messages as they were when this object was made, by size.
    private readonly ILookup<long, (string Name, MailboxState Mailbox, StoredMessage Message)> _messages;
    private readonly Dictionary<ulong, bool> _isDamaged = [];
    private readonly Dictionary<ulong, byte[]?> _digests = [];

    private MessageHealing(StoreParts parts, string user)
    {
        (_parts, _user) = (parts, parts.Users.Acquire(user));
        _messages = _user.Mailboxes.Where(pair => pair.Value.Mailbox is not null)
            .SelectMany(pair => parts.Database.ReadMessages(pair.Value.Mailbox!.Id).Select(message => (pair.Key, pair.Value.Mailbox, message)))
            .ToLookup(one => one.message.Entry.Size);
    }

    public string User => _user.Name;

    /// <summary>Reads the list of a user's messages. The caller must dispose the result.</summary>
    public static MessageHealing For(StoreParts parts, string user) => new(parts, user);

    /// <summary>True if any mailbox of the user has this content.</summary>
    public bool Has(long size, byte[] digest) => _messages[size].Any(one =>
        (_digests.TryGetValue(one.Message.Link, out var known) ? known : _digests[one.Message.Link] = DigestOf(_parts, one.Mailbox, one.Message.Entry.Uid))
            .AsSpan().SequenceEqual(digest));

    /// <summary>True if a damaged message has the size and date of a backup's message.</summary>
    public bool MayHeal(MessageItem copy) => Like(copy.Content!.Length, copy).Exists(one => IsDamaged(one.Mailbox, one.Message));

    /// <summary>Returns the digest of what can be read now, or null if the message is gone or damaged.</summary>
    public static byte[]? DigestOf(StoreParts parts, MailboxState mailbox, uint uid)
    {
        try
        {
            using var content = parts.OpenContent(mailbox, uid);
            return content is null ? null : SHA256.HashData(content);
        }
        catch (DamagedContentException)
        {
            return null;
        }
    }

    public static byte[] DigestOf(MessageDraft draft)
    {
        using var content = draft.OpenContent();
        return SHA256.HashData(content);
    }

    /// <summary>Heals every damaged message of which the draft is a copy, in whichever mailbox it is now. Returns their number.</summary>
    /// <param name="uidValidity">The UIDVALIDITY of the mailbox that the copy comes from.</param>
    public async Task<int> HealAsync(MessageDraft draft, MessageItem copy, uint uidValidity, CancellationToken stop)
    {
        var same = Like(draft.Size, copy);
        var damaged = same.FindAll(one => IsDamaged(one.Mailbox, one.Message) && IsCopy(one.Mailbox, one.Message));
        foreach ((var name, var mailbox, var message) in damaged)
        {
            await _parts.SubmitAsync(draft, links: 2, null, group => Replace(group, mailbox, message, draft), stop);
            _isDamaged[message.Link] = false;
            if (_parts.Engine.DropCopy(User, name, message.Entry, mailbox.UidValidity))
            {
                await _parts.Committer.SubmitAsync(group => Touch(group, mailbox), stop);
            }
        }

        return damaged.Count;

        bool IsOwnPlace(MailboxState mailbox, StoredMessage message) => mailbox.UidValidity == uidValidity && message.Entry.Uid == copy.Uid;

        // Checksums are proof. Without them, the UID is. A message that has been moved or copied since is known by its exact date and its envelope.
        bool IsCopy(MailboxState mailbox, StoredMessage message)
        {
            var key = StoreKeys.Number(message.Link);
            if (_parts.Engine.HasChecksumRows && _parts.Database.Get(StoreTable.Checksums, key) is { } checksums
                && ContentChecksums.SizeOf(checksums) == draft.Size)
            {
                return checksums.AsSpan().SequenceEqual(draft.Checksums!.ToRow());
            }

            return IsOwnPlace(mailbox, message)
                || (message.Entry.InternalDate == copy.InternalDate
                && _parts.Database.Get(StoreTable.Structures, key).AsSpan().SequenceEqual(draft.StructureRecord)
                    && !same.Exists(one => IsOwnPlace(one.Mailbox, one.Message) && one.Mailbox == mailbox));
        }
    }

    public void Dispose() => _parts.Users.Release(_user);

    private List<(string Name, MailboxState Mailbox, StoredMessage Message)> Like(long size, MessageItem copy) =>
        [.. _messages[size].Where(one => one.Message.Entry.InternalDate.ToUnixTimeSeconds() == copy.InternalDate.ToUnixTimeSeconds())];

    private bool IsDamaged(MailboxState mailbox, StoredMessage message)
    {
        if (!_isDamaged.TryGetValue(message.Link, out var isDamaged))
        {
            try
            {
                _parts.OpenWhole(mailbox, message.Entry.Uid)?.Dispose();
            }
            catch (DamagedContentException)
            {
                isDamaged = true;
            }
        }

        return _isDamaged[message.Link] = isDamaged;
    }

    private bool Replace(CommitGroup group, MailboxState mailbox, StoredMessage damaged, MessageDraft draft)
    {
        group.MustServe(User);
        mailbox.MustExist();
        if (mailbox.FindPending(damaged.Entry.Uid, group.Database) is not { } message || message.Link != damaged.Link)
        {
            return false;
        }

        var link = group.AddLink(draft);
        group.SetStructure(link, draft.StructureRecord);
        group.ReleaseLink(damaged.Link);
        Touch(group, mailbox);
        mailbox.SetPending(message.Entry.Uid, new(message.Entry with { ModSeq = mailbox.PendingCounters.HighestModSeq }, link));
        return true;
    }

    private bool Touch(CommitGroup group, MailboxState mailbox)
    {
        group.MustServe(User);
        group.Touch(mailbox);
        mailbox.NextModSeq();
        return true;
    }
}
