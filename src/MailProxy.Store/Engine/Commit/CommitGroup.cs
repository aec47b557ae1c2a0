using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Commit;

/// <summary>
/// Changes that are written to the disk together. Each change first creates its links (references to message content), and only then updates users and
/// mailboxes. If a link cannot be created, only that change fails, and the rest of the group is written. Only the committer's thread uses a group.
/// </summary>
internal sealed class CommitGroup(DataFolder store, IContentChanges contents, MoveGate gate, RecentDeliveries deliveries, FilterRows filters)
{
    private readonly HashSet<MailboxState> _mailboxes = [];
    private readonly HashSet<UserState> _users = [];
    private readonly HashSet<string> _served = new(StringComparer.Ordinal);

    // Mailboxes in which only the counter FirstRecent has changed.
    private readonly HashSet<MailboxState> _recentChanged = [];
    private readonly List<NewLink> _links = [];
    private readonly List<Garbage> _garbage = [];

    // Message structures to write, by link. If the value is null, the database row is deleted.
    private readonly Dictionary<ulong, byte[]?> _structures = [];

    private readonly Dictionary<string, StoredMove> _moves = new(StringComparer.Ordinal);

    // Raw database rows to write. If the value is null, the row is deleted. Rows in _localRows are not replicated to copies of this store.
    private readonly List<(StoreTable Table, byte[] Key, byte[]? Value)> _rows = [];
    private readonly List<(StoreTable Table, byte[] Key, byte[]? Value)> _localRows = [];

    private readonly Dictionary<ulong, byte[]?> _checksums = [];
    private readonly List<byte[]> _changed = [];
    private History? _history;
    private bool _isWriteRequired;

    /// <summary>The current time in seconds since 1970.</summary>
    public uint Seconds => (uint)store.Time.GetUtcNow().ToUnixTimeSeconds();

    public MoveGate Gate => gate;

    public RecentDeliveries Deliveries => deliveries;

    public FilterRows Filters => filters;

    public StoreDatabase Database => store.Database;

    public IContentChanges Contents => contents;

    public IReadOnlyCollection<MailboxState> Mailboxes => _mailboxes;

    /// <summary>The users whose mail this group may have changed.</summary>
    public IEnumerable<string> Users => _served;

    /// <summary>Links and mailboxes to remove from the disk after this group is written.</summary>
    public IReadOnlyList<Garbage> Garbage => _garbage;

    /// <summary>All links made for this group, including those of failed changes.</summary>
    public IReadOnlyList<NewLink> Links => _links;

    public bool IsEmpty => !MustBeDurable && _recentChanged.Count == 0;

    /// <summary>
    /// False if only \Recent counters have changed. Such a group is not synced. After a crash, some messages may be \Recent a second time, which is harmless
    /// (RFC 3501 2.3.2).
    /// </summary>
    public bool MustBeDurable =>
        _mailboxes.Count + _users.Count + _garbage.Count + _moves.Count + _links.Count + _structures.Count + _rows.Count + _localRows.Count > 0
        || !deliveries.IsIdle || _isWriteRequired;

    /// <summary>Forces the group to be written and synced even if it has no rows. Call this when only <see cref="Contents"/> changes.</summary>
    public void RequireWrite() => _isWriteRequired = true;

    public void Touch(MailboxState mailbox) => _mailboxes.Add(mailbox);

    /// <summary>Notes a change that makes no link, so that a node of a pair can find the change later. The key is one of <see cref="ChangedRows"/>.</summary>
    public void NoteChanged(byte[] key) => _changed.Add(key);

    /// <summary>
    /// Makes this group write a mailbox's counters, but not its messages, to the database. Call this when a session has shown messages as \Recent.
    /// </summary>
    public void NoteRecent(MailboxState mailbox) => _recentChanged.Add(mailbox);

    /// <summary>Makes this group write a user's mailbox names and subscriptions to the database. Call this when they change.</summary>
    public void Touch(UserState user)
    {
        _users.Add(user);
        _served.Add(user.Name);
    }

    /// <summary>Throws if the user is being moved or has moved away.</summary>
    public void MustServe(string user)
    {
        gate.Check(user, MoveOf(user));
        _served.Add(user);
    }

    /// <summary>
    /// Throws if the user is being moved or has moved away. Also throws if the user has no mail here yet and the store does not accept new users at the moment.
    /// </summary>
    public void MustAccept(UserState user)
    {
        MustServe(user.Name);
        if (user.PendingMailboxes.IsEmpty)
        {
            gate.Newcomers.Check(user.Name);
        }
    }

    /// <summary>Returns the record of a user's moves, including changes by this group.</summary>
    public StoredMove MoveOf(string user) => _moves.TryGetValue(user, out var record) ? record : gate.Record(user);

    public void SetMove(string user, StoredMove record) => _moves[user] = record;

    /// <summary>Stores the mailbox names of a user whose mail is being copied from another store. Null deletes the stored names.</summary>
    public void SetStagedNames(string user, StagedNames? names) => SetRow(
        StoreTable.Staged, Encoding.UTF8.GetBytes(user), names is null ? null : JsonSerializer.SerializeToUtf8Bytes(names, StoredMoveJson.Default.StagedNames));

    /// <summary>Writes a raw database row. Null deletes the row.</summary>
    public void SetRow(StoreTable table, byte[] key, byte[]? value) => _rows.Add((table, key, value));

    /// <summary>Writes a database row that is not replicated to copies of this store.</summary>
    public void SetLocalRow(StoreTable table, byte[] key, byte[]? value) => _localRows.Add((table, key, value));

    public uint TakeUidValidity() => store.Sequences.TakeUidValidity();

    public void RaiseUidValidity(uint value) => store.Sequences.RaiseUidValidity(value);

    /// <summary>Creates a mailbox that has no name yet. A mailbox from another store keeps its <paramref name="uidValidity"/>.</summary>
    public MailboxState NewMailbox(uint? uidValidity = null)
    {
        var mailbox = new MailboxState(store.Sequences.TakeMailbox(), uidValidity ?? store.Sequences.TakeUidValidity(), MailboxCounters.First);
        _mailboxes.Add(mailbox);
        return mailbox;
    }

    /// <summary>Makes a link to a draft's content, and returns the link's number.</summary>
    /// <exception cref="IOException">The link could not be made.</exception>
    public ulong AddLink(MessageDraft draft) => AddLink(new NewLink(draft.ReservedLink ?? store.Sequences.Links.Take(), draft, 0));

    /// <summary>Makes a link with a given number.</summary>
    /// <exception cref="IOException">The link could not be made.</exception>
    public ulong AddLink(NewLink link)
    {
        _links.Add(link);
        if (link.Draft is { } draft)
        {
            contents.Add(link.Number, draft);
        }
        else
        {
            contents.Copy(link.Number, link.Source);
        }

        if (store.Engine.HasChecksumRows)
        {
            _checksums[link.Number] = link.Draft?.Checksums!.ToRow()
                ?? (_checksums.TryGetValue(link.Source, out var pending) ? pending : Database.Get(StoreTable.Checksums, StoreKeys.Number(link.Source)));
        }

        store.Counters.AddLink();
        return link.Number;
    }

    /// <summary>Copies a message: makes another link to the message's content, and copies the message's structure.</summary>
    public ulong CopyLink(ulong source)
    {
        // Every recorded link needs a structure, because the recovery after a crash deletes links without a structure.
        var structure = (_structures.TryGetValue(source, out var pending) ? pending : Database.Get(StoreTable.Structures, StoreKeys.Number(source)))
            ?? throw new StoreFaultException("The database has lost the structure of a message; stop the store and run mailproxy store repair.");
        var number = AddLink(new NewLink(store.Sequences.Links.Take(), null, source));
        _structures[number] = structure;
        return number;
    }

    public void SetStructure(ulong link, byte[] structure) => _structures[link] = structure;

    /// <summary>Replaces the message structure of a link. Does nothing if the link has been removed.</summary>
    public void RenewStructure(ulong link, byte[] structure)
    {
        if (!_structures.ContainsKey(link) && Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null)
        {
            _structures[link] = structure;
        }
    }

    /// <summary>Stores the digest of a link's content. The digest is not replicated, because a copy of this store can compute it itself.</summary>
    public void SetDigest(ulong link, byte[] digest) => SetLocalRow(StoreTable.Digests, StoreKeys.Number(link), digest);

    /// <summary>Marks a link for removal from the disk.</summary>
    public void ReleaseLink(ulong link)
    {
        _structures[link] = null;
        contents.Release(link);
        _garbage.Add(new(GarbageKind.Link, link));
    }

    /// <summary>Deletes a link's remaining database rows. Call this after the <see cref="Sweeper"/> has removed the link from the disk.</summary>
    public void ForgetLink(ulong link)
    {
        contents.Forget(link);
        SetLocalRow(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Link, link)), null);
        SetLocalRow(StoreTable.Digests, StoreKeys.Number(link), null);
        if (store.Engine.HasChecksumRows)
        {
            _checksums[link] = null;
        }
    }

    /// <summary>Marks a mailbox for removal. The sweeper deletes the mailbox's messages later.</summary>
    public void ReleaseMailbox(MailboxState mailbox)
    {
        mailbox.DeletePending();
        _mailboxes.Add(mailbox);
        _garbage.Add(new(GarbageKind.Mailbox, mailbox.Id));
    }

    /// <summary>Marks the links of a failed change for removal.</summary>
    /// <param name="from">The index of the change's first link in <see cref="Links"/>.</param>
    public void AbandonLinks(int from)
    {
        for (var i = from; i < _links.Count; i++)
        {
            ReleaseLink(_links[i].Number);
            _links[i] = _links[i] with { Draft = null, IsAbandoned = true };
        }
    }

    /// <summary>Marks leftover links for removal. Earlier groups created these links, but failed before they recorded them in the database.</summary>
    public void AddGarbage(IEnumerable<Garbage> left) => _garbage.AddRange(left);

    /// <summary>Adds this group's replicated rows to a batch. Copies of this store get the same batch.</summary>
    public void WriteRows(StoreBatch batch)
    {
        foreach (var mailbox in _mailboxes)
        {
            mailbox.WritePending(batch);
        }

        foreach (var mailbox in _recentChanged.Except(_mailboxes))
        {
            mailbox.WriteCounters(batch);
        }

        foreach (var user in _users)
        {
            user.WritePending(batch);
        }

        foreach ((var link, var structure) in _structures)
        {
            batch.Set(StoreTable.Structures, StoreKeys.Number(link), structure);
        }

        foreach ((var user, var record) in _moves)
        {
            batch.Put(StoreTable.Moves, Encoding.UTF8.GetBytes(user), JsonSerializer.SerializeToUtf8Bytes(record, StoredMoveJson.Default.StoredMove));
        }

        _rows.ForEach(row => batch.Set(row.Table, row.Key, row.Value));
        _garbage.ForEach(one => batch.Put(StoreTable.Garbage, StoreKeys.Garbage(one), []));
        deliveries.WritePending(batch);
        store.Sequences.Write(batch);
        if (store.History.IsKept && MustBeDurable && _served.Count + _moves.Count > 0)
        {
            _history = store.History.Advance(batch, _changed.Concat(_users.Select(user => ChangedRows.OfNames(user.Name))));
        }
    }

    /// <summary>Adds the local (not replicated) rows to the batch, and writes it. Call <see cref="WriteRows"/> on the batch first.</summary>
    public void Write(StoreBatch batch)
    {
        _localRows.ForEach(row => batch.Set(row.Table, row.Key, row.Value));
        foreach ((var link, var checksums) in _checksums)
        {
            batch.Set(StoreTable.Checksums, StoreKeys.Number(link), checksums);
        }

        contents.Write(batch, MustBeDurable);
    }

    /// <summary>Makes the group's changes visible to readers.</summary>
    public void Publish()
    {
        contents.Publish();
        store.History.Publish(_history);

        // Sessions get to see the changed mailboxes first, and the changed mailbox names afterwards. So a new name never leads to an outdated mailbox.
        foreach (var mailbox in _mailboxes)
        {
            mailbox.Publish();
        }

        foreach (var user in _users)
        {
            var isNew = user.Mailboxes.IsEmpty;
            user.Publish();
            if (isNew && !user.Mailboxes.IsEmpty)
            {
                gate.Arrivals.Add(user.Name);
            }
        }

        deliveries.Forget();

        // The database has recorded every link of this group, either with its message or as garbage. The recovery after a crash need not check these links.
        _links.ForEach(link => store.Sequences.Links.Close(link.Number));
        _garbage.FindAll(one => one.Kind == GarbageKind.Link).ForEach(one => store.Sequences.Links.Close(one.Id));

        // The records of moves between stores become visible last. A user who has moved here can log in from that moment, and must then find all mail.
        foreach ((var user, var record) in _moves)
        {
            gate.Publish(user, record);
        }
    }

    public void Rollback()
    {
        contents.Rollback();
        foreach (var mailbox in _mailboxes)
        {
            mailbox.Rollback();
        }

        foreach (var user in _users)
        {
            user.Rollback();
        }

        deliveries.Forget();
    }
}

/// <summary>A link (a reference to message content) that a commit group has created.</summary>
/// <param name="Draft">The link's content, or null if the link is a copy.</param>
/// <param name="Source">The link that was copied.</param>
/// <param name="IsAbandoned">True if the change that created the link has failed.</param>
internal readonly record struct NewLink(ulong Number, MessageDraft? Draft, ulong Source, bool IsAbandoned = false);
