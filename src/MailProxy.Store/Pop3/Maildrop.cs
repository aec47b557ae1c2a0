namespace MailProxy.Store.Pop3;

/// <summary>A user's INBOX as it was at login, with deletion marks (RFC 1939 4 and 5). The INBOX is locked for this session.</summary>
internal sealed class Maildrop : IAsyncDisposable
{
    private readonly MaildropLocks _locks;
    private readonly string _user;
    private readonly IUserMail _mail;
    private readonly MailboxSnapshot _snapshot;
    private readonly Lazy<KeptUidls?> _kept;
    private readonly HashSet<int> _deleted = [];
    private readonly HashSet<int> _retrieved = [];

    // Null until the INBOX is opened. If a user logs in again before LoginDelay has passed, the session uses a cached snapshot. Such a session opens the INBOX
    // only when it needs a message.
    private IMailbox? _inbox;
    private bool _isReleased;

    private Maildrop(MaildropLocks locks, IUserMail mail, IMailbox? inbox, MailboxSnapshot snapshot)
    {
        (_locks, _user, _mail, _inbox, _snapshot) = (locks, mail.User, mail, inbox, snapshot);
        _kept = new(mail.ReadUidls);
        Reset();
    }

    /// <summary>The number of messages that are not marked as deleted.</summary>
    public int Count { get; private set; }

    /// <summary>The total size in octets of the messages that are not marked as deleted.</summary>
    public long Octets { get; private set; }

    public bool HasChanges => _deleted.Count + _retrieved.Count > 0;

    /// <summary>The numbers of the messages that are not marked as deleted. The first message has the number 1.</summary>
    public IEnumerable<int> Numbers => Enumerable.Range(1, _snapshot.Messages.Length).Where(number => !_deleted.Contains(number));

    /// <summary>
    /// Locks and opens the maildrop. Returns null if another session has locked the maildrop. If the engine fails, the lock is released and the engine's error
    /// is thrown.
    /// </summary>
    public static async ValueTask<Maildrop?> TryOpenAsync(IStoreEngine engine, MaildropLocks locks, string user, CancellationToken cancellationToken)
    {
        if (!locks.TryTake(user))
        {
            return null;
        }

        try
        {
            MailboxSnapshot? known = null;
            if (locks.Recent?.IsEarly(user, out known) == true && known is null)
            {
                throw new StoreFaultException(StoreFaultKind.TooEarly, "The last login was too short a time ago.");
            }

            var mail = await engine.OpenUserAsync(user, cancellationToken);
            var inbox = known is null ? await OpenInboxAsync(mail, cancellationToken) : null;
            var maildrop = new Maildrop(locks, mail, inbox, known ?? inbox!.Snapshot);
            locks.Recent?.Add(user, maildrop._snapshot);
            return maildrop;
        }
        catch
        {
            locks.Release(user);
            throw;
        }
    }

    /// <summary>True if the message exists and is not marked as deleted.</summary>
    public bool Has(int number) => number >= 1 && number <= _snapshot.Messages.Length && !_deleted.Contains(number);

    /// <summary>Returns a message's exact size in octets, before dot-stuffing (RFC 1939 5).</summary>
    public long SizeOf(int number) => _snapshot.Messages[number - 1].Size;

    /// <summary>
    /// Returns the message's id for UIDL (RFC 1939 7). The id consists of UIDVALIDITY and UID, so it never changes and is never reused. A message that came
    /// from another server keeps its id.
    /// </summary>
    public string UniqueIdOf(int number, UidlFormat format = UidlFormat.Own)
    {
        var (validity, uid) = (_snapshot.UidValidity, _snapshot.Messages[number - 1].Uid);
        return _kept.Value?.Of(validity, uid) ?? KeptUidls.Compute(format == UidlFormat.Dovecot ? "dovecot" : "own", validity, uid);
    }

    /// <summary>Opens a message's content. Returns null if another session has expunged the message by IMAP.</summary>
    public async ValueTask<Stream?> OpenContentAsync(int number, CancellationToken cancellationToken) =>
        await (await InboxAsync(cancellationToken)).OpenContentAsync(_snapshot.Messages[number - 1].Uid, cancellationToken);

    /// <summary>Names a damaged message in the log.</summary>
    public void Report(int number, DamagedContentException damage, ILogger logger) =>
        damage.Report(logger, _user, MailboxName.Inbox, _snapshot.Messages[number - 1].Uid);

    public void Delete(int number)
    {
        _deleted.Add(number);
        Count--;
        Octets -= SizeOf(number);
    }

    /// <summary>Remembers that the message was sent completely.</summary>
    public void SetRetrieved(int number) => _retrieved.Add(number);

    /// <summary>Removes all deletion marks.</summary>
    public void Reset()
    {
        _deleted.Clear();
        Count = _snapshot.Messages.Length;
        Octets = _snapshot.Messages.Sum(message => message.Size);
    }

    /// <summary>
    /// Does the work of the UPDATE state (RFC 1939 6): deletes the marked messages and flags retrieved messages as seen. Waits until the changes are durable,
    /// and returns the number of deleted messages.
    /// </summary>
    public async ValueTask<int> UpdateAsync(CancellationToken cancellationToken)
    {
        var seen = UidsOf(_retrieved.Where(number => !_deleted.Contains(number) && !_snapshot.Messages[number - 1].Flags.HasFlag(MessageFlags.Seen)));
        if (seen.Length > 0)
        {
            await (await InboxAsync(cancellationToken)).StoreFlagsAsync(seen, FlagChange.Add, MessageFlags.Seen, [], null, cancellationToken);
        }

        if (_deleted.Count > 0)
        {
            await (await InboxAsync(cancellationToken)).ExpungeAsync(UidsOf(_deleted), cancellationToken);
            _locks.Recent?.Remove(_user, UidsOf(_deleted).ToHashSet());
        }

        return _deleted.Count;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isReleased)
        {
            return;
        }

        _isReleased = true;
        _locks.Release(_user);
        await (_inbox?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private static async ValueTask<IMailbox> OpenInboxAsync(IUserMail mail, CancellationToken cancellationToken) =>
        await mail.OpenAsync("INBOX", cancellationToken) ?? throw new StoreFaultException($"{mail.User} has no INBOX.");

    // UIDVALIDITY is checked, because the user may have moved to another store and back since the snapshot. The snapshot's UIDs could then mean other messages.
    private async ValueTask<IMailbox> InboxAsync(CancellationToken cancellationToken) =>
        (_inbox ??= await OpenInboxAsync(_mail, cancellationToken)).Snapshot.UidValidity == _snapshot.UidValidity
            ? _inbox : throw new StoreFaultException("The INBOX is another one now.");

    private uint[] UidsOf(IEnumerable<int> numbers) => [.. numbers.Order().Select(number => _snapshot.Messages[number - 1].Uid)];
}
