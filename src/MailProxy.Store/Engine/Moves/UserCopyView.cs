namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Lists a user's own and staged mail. Comparing mail takes too long for the committer's thread, so a deletion is decided
/// on this view, and committed only if no other step of a move has come in between.
/// </summary>
internal sealed class UserCopyView(StoreParts parts, string user) : IDisposable
{
    private long _revision;

    public UserState Own { get; } = parts.Users.Acquire(user);

    public UserState Staged { get; } = parts.Users.Acquire(StagedCopy.StagedUserOf(user));

    public StoredMove Record { get; private set; } = parts.Gate.Record(user);

    public static StoreFaultException Changed() =>
        new(StoreFaultKind.MoveConflict, "Another request has changed the copy meanwhile. Nothing was removed: try again.");

    /// <summary>Waits for pending changes, and notes the state that <see cref="CommitAsync"/> demands.</summary>
    public async Task SettleAsync(CancellationToken stop) =>
        (Record, _revision) = await parts.Committer.SubmitAsync(group => (group.MoveOf(user), Staged.Revision), stop);

    public Task CommitAsync(Action<CommitGroup> change, CancellationToken stop) => parts.Committer.SubmitAsync(
        group =>
        {
            if (group.MoveOf(user) != Record || Staged.Revision != _revision)
            {
                throw Changed();
            }

            Staged.Revision++;
            change(group);
            return true;
        },
        stop);

    /// <summary>Returns null until a pass has ended.</summary>
    public StagedNames? ReadNames() => parts.Database.Get(StoreTable.Staged, Encoding.UTF8.GetBytes(user)) is { } value
        ? JsonSerializer.Deserialize(value, StoredMoveJson.Default.StagedNames)
        : null;

    public MailCopy ListOwn()
    {
        var folders =
            from pair in Own.Mailboxes
            where pair.Value.Mailbox is not null
            select List(pair.Value.Mailbox!, pair.Key, pair.Value.SpecialUse, withMessages: true);
        return new([.. folders], parts.Filters.ReadScripts(user) ?? UserScripts.None);
    }

    public MailCopy ListStaged() => ListStaged([], withMessages: true);

    /// <param name="newNames">The names that the running pass has brought.</param>
    public MailCopy ListStaged(IEnumerable<StagedName> newNames, bool withMessages)
    {
        var stored = ReadNames();
        var names = newNames.Concat(stored?.Names ?? []).ToLookup(name => StagedCopy.NameOf(name.Source));
        List<CopyFolder> folders = [];
        foreach (var (key, node) in Staged.Mailboxes)
        {
            var source = key.Split(StagedCopy.DisplacedMark)[0];
            var name = names[source].FirstOrDefault() ?? new(CopyFolder.Unnamed, SpecialUse.None, 0);
            folders.Add(List(node.Mailbox!, name.Name, name.SpecialUse, withMessages) with { IsDisplaced = key != source });
        }

        return new(folders, stored?.Scripts ?? UserScripts.None);
    }

    public void Dispose()
    {
        parts.Users.Release(Own);
        parts.Users.Release(Staged);
    }

    private CopyFolder List(MailboxState mailbox, string name, SpecialUse use, bool withMessages)
    {
        var messages = withMessages ? parts.Database.ReadMessages(mailbox.Id) : [];
        var aboveLast = messages.Count == 0 ? 1 : messages[^1].Entry.Uid + 1;

        // The counter lags in a staged copy during a pass. After a setback it has skipped UIDs, also in an old copy.
        var counters = mailbox.Counters;
        var uidNext = counters.UidNext == counters.UidFloor ? aboveLast : Math.Max(counters.UidNext, aboveLast);
        return new(mailbox.Id, name, use, mailbox.UidValidity, uidNext, messages);
    }
}
