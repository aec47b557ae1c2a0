namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// A copy of a user's mail from another store. This store does not serve the copy yet. The database keeps the copy under a special user name that begins with
/// U+0001. No protocol allows such a name. A copied mailbox is named after its id at the source store. The mailbox's HIGHESTMODSEQ is written at the end of a
/// pull (transfer of mail), so that the next pull fetches only later changes. After a crash, UIDs and digests show which messages have already arrived.
/// </summary>
internal sealed class StagedCopy : IDisposable
{
    /// <summary>
    /// A pass overwrites nothing. What is in its way goes to a mailbox <c>SOURCE-ID</c>, until the gate decides at the pass's end.
    /// </summary>
    public const char DisplacedMark = '-';

    // The maximum number of messages in the index. The index finds copied messages by their content. So a message that the user has moved to another mailbox
    // need not be fetched again, as long as it is in the index.
    private const int IndexLimit = 200_000;

    // The index of copied messages is built only if that is faster than fetching the wanted messages. Building the index reads the digest of every copied
    // message, at 200 digests per ms (5 us each). Fetching a message takes about 1 ms, plus 1 ms for each 64 KiB.
    private const int DigestsForAFetch = 200;
    private const int OctetsForAFetch = 65_536;

    private readonly StoreParts _parts;
    private readonly string _user;
    private readonly string _move;
    private readonly UserState _staged;
    private readonly DeletionGate _gate;
    private Dictionary<string, ulong>? _index;
    private long _sought;

    public StagedCopy(StoreParts parts, string user, string move, ICopyDisk disk)
    {
        _gate = new(user, disk);
        _parts = parts;
        _user = user;
        _move = move;
        _staged = parts.Users.Acquire(StagedUserOf(user));
    }

    /// <summary>Returns the user name under which the database keeps the copy of a user's mail.</summary>
    public static string StagedUserOf(string user) => "\u0001" + user;

    public static bool IsStagedUser(string user) => user.StartsWith('\u0001');

    /// <summary>Returns the name of a copied mailbox: its id at the source store, in hexadecimal.</summary>
    public static string NameOf(ulong source) => source.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Records the id of the source store. Fails if an earlier part of the copy came from another store.</summary>
    public Task BindAsync(ExportHead source, CancellationToken cancellationToken)
        => SubmitAsync(group => ChangeMoves.BindStage(group, _user, source), cancellationToken);

    /// <summary>Opens the copy of a mailbox. If there is no copy, or if its UIDVALIDITY differs, begins a new copy.</summary>
    public Task<MailboxState> OpenAsync(ulong source, uint uidValidity, CancellationToken cancellationToken)
        => _staged.Mailboxes.TryGetValue(NameOf(source), out var node) && node.Mailbox!.UidValidity == uidValidity
            ? Task.FromResult(node.Mailbox)
            : SubmitAsync(
                group =>
                {
                    if (_staged.PendingMailboxes.TryGetValue(NameOf(source), out var other))
                    {
                        _staged.SetPending($"{NameOf(source)}{DisplacedMark}{other.Mailbox!.Id}", other);
                    }

                    var mailbox = group.NewMailbox(uidValidity);
                    group.Touch(_staged);
                    _staged.SetPending(NameOf(source), new(SpecialUse.None, mailbox));
                    return mailbox;
                },
                cancellationToken);

    /// <summary>Returns the hard link of a message if the copied mailbox already has the message with the same content, otherwise null.</summary>
    public ulong? FindPresent(MailboxState mailbox, ExportedMessage message)
        => mailbox.Find(message.Uid, _parts.Database) is { } stored && stored.Entry.Size == message.Size && DigestOf(stored.Link) is { } digest
            && digest.AsSpan().SequenceEqual(message.Digest)
                ? stored.Link
                : null;

    /// <summary>True if the message's flags have changed at the source store since the message was copied.</summary>
    public bool Differs(MailboxState mailbox, ExportedMessage message)
        => mailbox.Find(message.Uid, _parts.Database) is not { } stored || stored.Entry.ModSeq != message.ModSeq
            || (ushort)stored.Entry.Flags != message.Flags || !stored.Entry.Keywords.SequenceEqual(message.Keywords);

    /// <summary>
    /// Returns the hard link of any copied message with this content. Returns null if there is none. Also returns null, without searching, if fetching the
    /// message again is faster than a search.
    /// </summary>
    public ulong? FindContent(ExportedMessage message)
    {
        _sought += 1 + (message.Size / OctetsForAFetch);
        if (_index is null && _sought * DigestsForAFetch < _staged.Mailboxes.Values.Sum(node => (long)node.Mailbox!.Counters.UidNext))
        {
            return null;
        }

        _index ??= MakeIndex();
        return _index.TryGetValue(Convert.ToHexString(message.Digest), out var link) ? link : null;
    }

    /// <summary>Adds messages to a copied mailbox and makes them durable.</summary>
    public async Task AddAsync(MailboxState mailbox, IReadOnlyList<StagedMessage> messages, CancellationToken cancellationToken)
    {
        if (messages.Count == 0)
        {
            return;
        }

        await Task.WhenAll(messages.Where(message => message.Draft is not null).Select(message => _parts.PrepareAsync(message.Draft!)));
        var links = await SubmitAsync(group => Add(group, mailbox, messages), cancellationToken);
        for (var i = 0; _index is { Count: < IndexLimit } && i < links.Length; i++)
        {
            _index[Convert.ToHexString(messages[i].Message.Digest)] = links[i];
        }
    }

    public IEnumerable<StoredMessage> Messages(MailboxState mailbox) => _parts.Database.ReadMessages(mailbox.Id);

    /// <inheritdoc cref="CopyReader.DigestOf"/>
    public UInt128 ReadDigest(StoredMessage message, CancellationToken stop) => _gate.Reader.DigestOf(message, stop);

    /// <inheritdoc cref="UserCopyView.ReadNames"/>
    public StagedNames? ReadNames()
    {
        using var view = new UserCopyView(_parts, _user);
        return view.ReadNames();
    }

    public StoredMessage? Find(MailboxState mailbox, uint uid) => mailbox.Find(uid, _parts.Database);

    public IReadOnlyList<uint> Uids(MailboxState mailbox) =>
        _parts.Database.ReadAll(StoreTable.Messages, StoreKeys.Number(mailbox.Id), (key, _) => StoreKeys.UidOf(key));

    /// <summary>
    /// Ends a pull (transfer of mail). One durable change sets counters and names, removes messages, and records whether the copy is complete.
    /// </summary>
    /// <returns>The files that were set aside.</returns>
    public async Task<IReadOnlyList<SetAsideFile>> FinishAsync(
        IReadOnlyList<StagedEnd> ends,
        StagedNames names,
        IReadOnlyList<RecentDelivery> deliveries,
        string? hold,
        bool hasGaps,
        CancellationToken cancellationToken)
    {
        using var view = new UserCopyView(_parts, _user);
        await view.SettleAsync(cancellationToken);
        ChangeMoves.MustBeStaged(view.Record, _user, _move);
        var clearance = await ClearRemovedAsync(view, ends, names, hasGaps, cancellationToken);
        await view.CommitAsync(Finish, cancellationToken);
        return clearance.Result.Files;

        void Finish(CommitGroup group)
        {
            // Records which messages were delivered to the user recently, so that this store recognises repeated messages. The records stay even if the copy is
            // deleted later. If this store has a newer record of a delivery, it keeps that record.
            foreach (var copy in deliveries.Where(copy => !(group.Deliveries.Find(_user, copy.Digest)?.Seconds > copy.Seconds)))
            {
                group.Deliveries.Add(_user, copy);
            }

            foreach (var end in ends)
            {
                end.Mailbox.PendingCounters = end.Counters;
                group.Touch(end.Mailbox);
            }

            CopyRemoval.Trim(group, _user, _staged, clearance, names);
            var stage = view.Record.Stage!;
            group.SetMove(_user, view.Record with { Stage = stage with { Hold = hold, HasGaps = stage.HasGaps || hasGaps } });
        }
    }

    public void Dispose() => _parts.Users.Release(_staged);

    private Task<Clearance> ClearRemovedAsync(
        UserCopyView view, IReadOnlyList<StagedEnd> ends, StagedNames names, bool hasGaps, CancellationToken stop)
    {
        var wanted = names.Names.Where(name => name.Source != 0)
            .Select(name => _staged.Mailboxes.GetValueOrDefault(NameOf(name.Source))?.Mailbox!.Id ?? throw UserCopyView.Changed())
            .ToHashSet();
        var removed = ends.SelectMany(end => end.Removed, (end, uid) => (end.Mailbox.Id, uid)).ToHashSet();
        var uidNexts = ends.ToDictionary(end => end.Mailbox.Id, end => end.Counters.UidNext);

        // Most passes remove no message, and the last one must be short.
        var before = view.ListStaged(names.Names, withMessages: removed.Count > 0 || wanted.Count < _staged.Mailboxes.Count);
        var folders =
            from folder in before.Only((folder, message) => !removed.Contains((folder.Id, message.Entry.Uid))).Folders
            where wanted.Contains(folder.Id)
            select folder with { UidNext = uidNexts.GetValueOrDefault(folder.Id, folder.UidNext) };
        var after = new MailCopy([.. folders], names.Scripts ?? UserScripts.None);
        var terms = DeletionCases.OfPass(view.Record.Stage!.Run, names.Run, hasGaps);
        return DeletionCases.ClearRemovedAsync(
            _gate, before, after, terms, message => Convert.ToHexString(DigestOf(message.Link) ?? []), stop);
    }

    private MailboxState BeginDisplaced(CommitGroup group, string name, uint uidValidity)
    {
        var displaced = group.NewMailbox(uidValidity);
        group.Touch(_staged);
        _staged.SetPending($"{name}{DisplacedMark}{displaced.Id}", new(SpecialUse.None, displaced));
        return displaced;
    }

    private ulong[] Add(CommitGroup group, MailboxState mailbox, IReadOnlyList<StagedMessage> messages)
    {
        var name = _staged.PendingMailboxes.FirstOrDefault(pair => pair.Value.Mailbox == mailbox).Key ?? throw UserCopyView.Changed();
        MailboxState? displaced = null;

        // All hard links are made first, because only this step can fail.
        var links = new ulong[messages.Count];
        for (var i = 0; i < links.Length; i++)
        {
            var message = messages[i];
            links[i] = message.Present ?? (message.CopyOf is { } other ? group.CopyLink(other) : group.AddLink(message.Draft!));
        }

        group.Touch(mailbox);
        for (var i = 0; i < links.Length; i++)
        {
            var message = messages[i].Message;
            if (messages[i].Present is null)
            {
                // The copy has other content under this UID: the source store was restored from a backup, or sent wrong data before.
                if (mailbox.FindPending(message.Uid, group.Database) is { } wrong)
                {
                    if (displaced is null || displaced.FindPending(message.Uid, group.Database) is not null)
                    {
                        displaced = BeginDisplaced(group, name, mailbox.UidValidity);
                    }

                    displaced.SetPending(message.Uid, wrong);
                }

                group.SetDigest(links[i], message.Digest);
                if (messages[i].Draft is { } draft)
                {
                    group.SetStructure(links[i], draft.StructureRecord);
                }
            }

            var keywords = Keywords.From(message.Keywords, ushort.MaxValue);
            mailbox.SetPending(message.Uid, new(
                new(message.Uid, message.ModSeq, (MessageFlags)message.Flags, keywords, message.InternalDate, message.Size, message.Saved), links[i]));
        }

        return links;
    }

    private Dictionary<string, ulong> MakeIndex()
    {
        Dictionary<string, ulong> contents = new(StringComparer.Ordinal);
        foreach (var node in _staged.Mailboxes.Values)
        {
            foreach (var message in _parts.Database.ReadMessages(node.Mailbox!.Id, IndexLimit))
            {
                if (contents.Count < IndexLimit && DigestOf(message.Link) is { } digest)
                {
                    contents[Convert.ToHexString(digest)] = message.Link;
                }
            }
        }

        return contents;
    }

    private byte[]? DigestOf(ulong link)
        => _parts.Database.Get(StoreTable.Digests, StoreKeys.Number(link)) is { Length: SHA256.HashSizeInBytes } digest ? digest : null;

    private Task<T> SubmitAsync<T>(Func<CommitGroup, T> change, CancellationToken cancellationToken) => _parts.Committer.SubmitAsync(
        group =>
        {
            var record = group.MoveOf(_user);
            ChangeMoves.MustBeStaged(record, _user, _move);
            if (record.Stage!.Hold is not null)
            {
                // A late request of a killed command must not change a copy that another pass has completed.
                throw UserCopyView.Changed();
            }

            _staged.Revision++;
            return change(group);
        },
        cancellationToken);
}

/// <summary>The changes that a copied mailbox gets at the end of a pull (transfer of mail).</summary>
/// <param name="Counters">The counters that the mailbox had at the source store when the pull began.</param>
/// <param name="Removed">The UIDs that are in the copy but not at the source store.</param>
internal sealed record StagedEnd(MailboxState Mailbox, MailboxCounters Counters, IReadOnlyList<uint> Removed);

/// <summary>A message for a copied mailbox. Exactly one of Draft, CopyOf and Present is set, and says where the content is.</summary>
/// <param name="Message">The source store's data about the message, with a digest of the content.</param>
/// <param name="Draft">The message's content, if it has just been fetched.</param>
/// <param name="CopyOf">The hard link of another copied message with the same content, if there is one.</param>
/// <param name="Present">The message's own hard link, if the mailbox already has the message. In this case, only flags and mod-sequence change.</param>
internal readonly record struct StagedMessage(ExportedMessage Message, MessageDraft? Draft, ulong? CopyOf, ulong? Present);
