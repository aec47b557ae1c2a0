using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Repair;

/// <summary>Reads everything that a store keeps, while it serves its users, and names what is damaged or set aside.</summary>
/// <param name="records">True to record checksums for the messages that have none yet.</param>
internal sealed class StoreVerify(StoreParts parts, bool records)
{
    /// <summary>Stands for the mailbox of an archived message.</summary>
    public const string ArchiveName = "(archive)";

    private const int MessagesPerReport = 256;

    private readonly List<(ulong Link, byte[] Checksums)> _unrecorded = [];
    private readonly TransferCounts _counts = new();

    /// <summary>Reads all rows of a database in RocksDB, which checks their blocks. Returns a sentence about the damage, or null.</summary>
    public static string? FindIndexDamage(StoreDatabase database)
    {
        try
        {
            Array.ForEach(Enum.GetValues<StoreTable>(), table => database.Scan(table, [], null, (_, _) => true));
            return null;
        }
        catch (DatabaseException error) when (error.IsDamage)
        {
            return $"The database cannot be read: {error.Message}.";
        }
    }

    public static IEnumerable<string> FindHeapDamage(StoreParts parts) =>
        parts.Engine is HeapStorage { Blobs: { } heap } && parts.Database.Get(StoreTable.Default, StoreKeys.HeapEnd) is { } end
            ? HeapSalvage.FindDamage(heap.Files, HeapPosition.Read(end)) : [];

    /// <summary>Returns an item for each finding, and items with the progress.</summary>
    public IEnumerable<MailItem> Run()
    {
        if (parts.Engine.FindIndexDamage() is { } damage)
        {
            return [new ProblemItem($"{damage} No message was checked. Stop the store, and run mailproxy store repair.")];
        }

        var rows = new MissingRows(parts.Database).Find().Select(one => new ProblemItem($"{one} Stop the store, and run mailproxy store repair."));
        var heap = FindHeapDamage(parts).Select(one => new ProblemItem($"{one} Run mailproxy store repair."));
        return Messages().Concat(rows).Concat(heap).Concat(Waiting());
    }

    /// <summary>Checks the messages of all mailboxes and of the archive.</summary>
    /// <param name="links">The only links to check, or null for all.</param>
    public IEnumerable<MailItem> Messages(HashSet<ulong>? links = null)
    {
        foreach (var message in InMailboxes().Concat(InArchive()).Where(message => links?.Contains(message.Item.Link) != false))
        {
            if (Check(message.Item, message.Size) is { } problem && message.IsStillThere())
            {
                yield return message.Item with { Problem = problem };
            }

            _counts.Add(message.Size);
            if (_counts.Messages % MessagesPerReport == 0)
            {
                yield return Report();
            }
        }

        yield return Report();
    }

    private IEnumerable<MailItem> Waiting() => parts.SetAside.Waiting().Select(path => new SetAsideItem(
        path, Path.GetExtension(path) is SetAside.Message or SetAside.Damaged ? SetAside.RecipientOf(path) : null));

    private IEnumerable<Found> InMailboxes() =>
        from name in parts.Database.Rows(StoreTable.Mailboxes)
        let user = StoreKeys.UserOf(name.Key)
        let isStaged = StagedCopy.IsStagedUser(user)
        from row in parts.Database.Rows(StoreTable.Messages, StoreKeys.Number(StoreRecords.ReadMailbox(name.Value).Id))
        let message = StoreRecords.ReadMessage(StoreKeys.UidOf(row.Key), row.Value)
        select new Found(
            new(isStaged ? user[1..] : user, isStaged ? "(copy for a move)" : StoreKeys.NameOf(name.Key), message.Entry.Uid, "")
            {
                Link = message.Link,
                Row = name,
            },
            message.Entry.Size,
            () => parts.Database.Get(StoreTable.Messages, row.Key) is { } now && StoreRecords.ReadMessage(0, now).Link == message.Link);

    private IEnumerable<Found> InArchive() =>
        from entry in ArchiveIndex.OnStore(parts.Database)
        select new Found(
            new(entry.User, $"{ArchiveName} {entry.Id}", 0, "") { Link = entry.Link },
            entry.Size,
            () => parts.Archive.Refresh(entry) is { Object.Length: 0 });

    // Returns what is wrong with a message, or null.
    private string? Check(DamagedItem message, long size)
    {
        var key = StoreKeys.Number(message.Link);
        try
        {
            using var content = parts.Readers.Open(message.Link, size);
            if (content is null or CheckedContent || !parts.Engine.HasChecksumRows)
            {
                MessageContent.Check(content ?? throw new DamagedContentException("Its content is missing."));
                return null;
            }

            if (parts.Database.Get(StoreTable.Digests, key) is { } digest && !digest.AsSpan().SequenceEqual(SHA256.HashData(content)))
            {
                return "Its content does not match its digest.";
            }

            _unrecorded.AddRange(records ? [(message.Link, ContentChecksums.Of(content))] : []);
            return null;
        }
        catch (DamagedContentException damage)
        {
            return damage.Message;
        }
    }

    private ProgressItem Report()
    {
        try
        {
            if (_unrecorded.Count > 0)
            {
                parts.Committer.Commit(group => _unrecorded.FindAll(one => group.Database.Get(StoreTable.Structures, StoreKeys.Number(one.Link)) is not null)
                    .ForEach(one => group.SetLocalRow(StoreTable.Checksums, StoreKeys.Number(one.Link), one.Checksums)));
                _counts.Recorded += _unrecorded.Count;
            }
        }
        catch (StoreFaultException error) when (error.Kind == StoreFaultKind.DiskFull)
        {
            parts.Logger.LogWarning("The checksums of {Count} older messages are not recorded, because the disk is full", _unrecorded.Count);
        }

        _unrecorded.Clear();
        return new(_counts.Totals());
    }

    private sealed record Found(DamagedItem Item, long Size, Func<bool> IsStillThere);
}
