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

    // The names with pending changes, so that a commit does not compare all names.
    private HashSet<string>? _changed;

    public string Name { get; } = name;

    /// <summary>The durable mailbox names. Empty for a new user.</summary>
    public ImmutableSortedDictionary<string, MailboxNode> Mailboxes => _mailboxes;

    public ImmutableSortedSet<string> Subscriptions => _subscriptions;

    /// <summary>The mailbox names, including changes that are not durable yet.</summary>
    public ImmutableSortedDictionary<string, MailboxNode> PendingMailboxes { get; private set; } = NoMailboxes;

    /// <summary>The subscriptions, including changes that are not durable yet.</summary>
    public ImmutableSortedSet<string> PendingSubscriptions { get; private set; } = NoSubscriptions;

    /// <summary>Counts the changes of a staged copy. Only the committer's thread may use it.</summary>
    public long Revision { get; set; }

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

    /// <param name="node">Null to remove the name.</param>
    public void SetPending(string mailbox, MailboxNode? node)
    {
        (_changed ??= new(StringComparer.Ordinal)).Add(mailbox);
        PendingMailboxes = node is null ? PendingMailboxes.Remove(mailbox) : PendingMailboxes.SetItem(mailbox, node);
    }

    public void SubscribePending(string mailbox, bool isSubscribed)
    {
        (_changed ??= new(StringComparer.Ordinal)).Add(mailbox);
        PendingSubscriptions = isSubscribed ? PendingSubscriptions.Add(mailbox) : PendingSubscriptions.Remove(mailbox);
    }

    /// <summary>Removes all names and subscriptions.</summary>
    public void ClearPending()
    {
        (_changed ??= new(StringComparer.Ordinal)).UnionWith(PendingMailboxes.Keys.Concat(PendingSubscriptions));
        (PendingMailboxes, PendingSubscriptions) = (NoMailboxes, NoSubscriptions);
    }

    public void WritePending(StoreBatch batch)
    {
        foreach (var mailbox in _changed ?? Enumerable.Empty<string>())
        {
            var key = StoreKeys.Name(Name, mailbox);
            var (node, isSubscribed) = (PendingMailboxes.GetValueOrDefault(mailbox), PendingSubscriptions.Contains(mailbox));
            if (node != _mailboxes.GetValueOrDefault(mailbox))
            {
                Write(StoreTable.Mailboxes, key, node is null ? null
                    : StoreRecords.Write(new MailboxRecord(node.Mailbox?.Id ?? 0, node.Mailbox?.UidValidity ?? 0, node.SpecialUse)));
            }

            if (isSubscribed != _subscriptions.Contains(mailbox))
            {
                Write(StoreTable.Subscriptions, key, isSubscribed ? [] : null);
            }
        }

        void Write(StoreTable table, byte[] key, byte[]? value)
        {
            if (value is null)
            {
                batch.Delete(table, key);
            }
            else
            {
                batch.Put(table, key, value);
            }
        }
    }

    /// <summary>Makes the pending changes visible to readers. Call this when the changes are durable.</summary>
    public void Publish()
    {
        _mailboxes = PendingMailboxes;
        _subscriptions = PendingSubscriptions;
        _changed = null;
    }

    public void Rollback()
    {
        PendingMailboxes = _mailboxes;
        PendingSubscriptions = _subscriptions;
        _changed = null;
    }

    private static MailboxState ReadMailbox(MailboxRecord record, byte[]? counters) =>
        new(record.Id, record.UidValidity, counters is null ? MailboxCounters.First : StoreRecords.ReadCounters(counters));
}

/// <summary>The data of a mailbox name.</summary>
/// <param name="Mailbox">The mailbox, or null for a \Noselect name.</param>
internal sealed record MailboxNode(SpecialUse SpecialUse, MailboxState? Mailbox);
