namespace MailProxy.Store.Engine.Commit;

/// <summary>
/// Hands out numbers that are never reused, even if the change that took them fails. Any thread may use <see cref="Links"/> and <see cref="LastUidValidity"/>.
/// Only the committer's thread may use the other members.
/// </summary>
/// <param name="isCopy">True if this store is a copy of another store. In that case, the other store assigns the numbers.</param>
internal sealed class StoreSequences(StoreDatabase database, TimeProvider time, bool isCopy)
{
    private ulong _nextMailbox = database.GetNumber(StoreKeys.NextMailbox) ?? 1;
    private ulong _lastGroup = database.GetNumber(StoreKeys.LastGroup) ?? 0;
    private ulong _lastUidValidity = database.GetNumber(StoreKeys.LastUidValidity) ?? 0;

    /// <summary>Hands out the numbers of links.</summary>
    public LinkNumbers Links { get; } = new(database.GetNumber(StoreKeys.NextLink) ?? 0);

    /// <summary>The number of the last group of changes, even if that group could not be written.</summary>
    public ulong LastGroup => _lastGroup;

    /// <summary>Returns a new mailbox id, which is never 0.</summary>
    public ulong TakeMailbox() => _nextMailbox++;

    /// <summary>Returns a new UIDVALIDITY: the current time in seconds, or the last value plus one, whichever is greater.</summary>
    public uint TakeUidValidity()
    {
        _lastUidValidity = Math.Max(_lastUidValidity + 1, (ulong)time.GetUtcNow().ToUnixTimeSeconds());
        return _lastUidValidity <= uint.MaxValue
            ? (uint)_lastUidValidity
            : throw new StoreFaultException("All UIDVALIDITY values have been used.");
    }

    /// <summary>The greatest UIDVALIDITY of all mailboxes, including those of users who moved here from another store.</summary>
    public ulong LastUidValidity => Interlocked.Read(ref _lastUidValidity);

    /// <summary>
    /// Makes all new UIDVALIDITY values greater than the given one. Call this when mail is moved or imported here, with a value that the mail's previous server
    /// has used.
    /// </summary>
    public void RaiseUidValidity(uint value) => Interlocked.Exchange(ref _lastUidValidity, Math.Max(_lastUidValidity, value));

    /// <summary>Adds the current numbers and the next group number to a batch.</summary>
    public void Write(StoreBatch batch)
    {
        batch.PutNumber(StoreKeys.LastGroup, ++_lastGroup);
        if (!isCopy)
        {
            (var nextLink, var openLink) = Links.Bounds;
            batch.PutNumber(StoreKeys.NextLink, nextLink);
            batch.PutNumber(StoreKeys.OpenLink, openLink);
            batch.PutNumber(StoreKeys.NextMailbox, _nextMailbox);
            batch.PutNumber(StoreKeys.LastUidValidity, _lastUidValidity);
        }
    }
}
