namespace MailProxy.Store.Engine.State;

/// <summary>
/// A user's mailbox names in memory. <see cref="UserCache"/> has at most one such object for each user, so that all changes use the same object. The names
/// differ from the database only while changes are pending. Only the committer's thread may use Publish, Rollback, and all members with Pending in their names.
/// </summary>
internal sealed class UserState(string name) : IdleCache<UserState>.Item
{
    private static readonly ImmutableSortedDictionary<string, MailboxNode> NoMailboxes =
        ImmutableSortedDictionary.Create<string, MailboxNode>(StringComparer.Ordinal);

    private static readonly ImmutableSortedSet<string> NoSubscriptions = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private readonly Lock _loading = new();
    private volatile ImmutableSortedDictionary<string, MailboxNode> _mailboxes = NoMailboxes;
    private volatile ImmutableSortedSet<string> _subscriptions = NoSubscriptions;
    private volatile bool _loaded;

    public string Name { get; } = name;

    /// <summary>The durable mailbox names. Empty for a new user.</summary>
    public ImmutableSortedDictionary<string, MailboxNode> Mailboxes => _mailboxes;

    public ImmutableSortedSet<string> Subscriptions => _subscriptions;

    /// <summary>The mailbox names, including changes that are not durable yet.</summary>
    public ImmutableSortedDictionary<string, MailboxNode> PendingMailboxes { get; set; } = NoMailboxes;

    /// <summary>The subscriptions, including changes that are not durable yet.</summary>
    public ImmutableSortedSet<string> PendingSubscriptions { get; set; } = NoSubscriptions;

    public bool IsLoaded => _loaded;

    /// <summary>Reads the names from the database if necessary.</summary>
    public void Load(StoreDatabase database)
    {
        lock (_loading)
        {
            if (_loaded)
            {
                return;
            }

            var prefix = StoreKeys.Name(Name, "");
            var records = database.ReadAll(
                StoreTable.Mailboxes, prefix, (key, value) => (Name: StoreKeys.NameOf(key), Mailbox: StoreRecords.ReadMailbox(value)));
            if (records.Count > 0)
            {
                var counters = database.Get(StoreTable.Counters, records.ConvertAll(record => StoreKeys.Number(record.Mailbox.Id)));
                PendingMailboxes = _mailboxes = NoMailboxes.AddRange(records.Select((record, index) => KeyValuePair.Create(
                    record.Name, new MailboxNode(record.Mailbox.SpecialUse, record.Mailbox.Id == 0 ? null : ReadMailbox(record.Mailbox, counters[index])))));
                PendingSubscriptions = _subscriptions =
                    NoSubscriptions.Union(database.ReadAll(StoreTable.Subscriptions, prefix, (key, _) => StoreKeys.NameOf(key)));
            }

            _loaded = true;
        }
    }

    public void WritePending(StoreBatch batch)
    {
        if (!ReferenceEquals(PendingMailboxes, _mailboxes))
        {
            foreach (var gone in _mailboxes.Keys.Where(name => !PendingMailboxes.ContainsKey(name)))
            {
                batch.Delete(StoreTable.Mailboxes, StoreKeys.Name(Name, gone));
            }

            foreach ((var name, var node) in PendingMailboxes)
            {
                if (!_mailboxes.TryGetValue(name, out var before) || before != node)
                {
                    var record = new MailboxRecord(node.Mailbox?.Id ?? 0, node.Mailbox?.UidValidity ?? 0, node.SpecialUse);
                    batch.Put(StoreTable.Mailboxes, StoreKeys.Name(Name, name), StoreRecords.Write(record));
                }
            }
        }

        foreach (var gone in _subscriptions.Except(PendingSubscriptions))
        {
            batch.Delete(StoreTable.Subscriptions, StoreKeys.Name(Name, gone));
        }

        foreach (var added in PendingSubscriptions.Except(_subscriptions))
        {
            batch.Put(StoreTable.Subscriptions, StoreKeys.Name(Name, added), []);
        }
    }

    /// <summary>Makes the pending changes visible to readers. Call this when the changes are durable.</summary>
    public void Publish()
    {
        _mailboxes = PendingMailboxes;
        _subscriptions = PendingSubscriptions;
    }

    public void Rollback()
    {
        PendingMailboxes = _mailboxes;
        PendingSubscriptions = _subscriptions;
    }

    private static MailboxState ReadMailbox(MailboxRecord record, byte[]? counters) =>
        new(record.Id, record.UidValidity, counters is null ? MailboxCounters.First : StoreRecords.ReadCounters(counters));
}

/// <summary>The data of a mailbox name.</summary>
/// <param name="Mailbox">The mailbox, or null for a \Noselect name.</param>
internal sealed record MailboxNode(SpecialUse SpecialUse, MailboxState? Mailbox);
