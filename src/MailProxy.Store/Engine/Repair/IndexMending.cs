using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Engine.Repair;

/// <summary>
/// Makes the tables agree with each other again after rows were lost. A message without content stays, and is named as damaged when it is read. Content
/// without a message is left to the caller, who sets it aside. All that matters is in memory: about 100 octets for each message.
/// </summary>
internal sealed class IndexMending(StoreDatabase database) : IDisposable
{
    private readonly StoreBatch _batch = new();
    private readonly HashSet<ulong> _named = [];

    // The message that uses each link. A link of the archive has no key.
    private readonly Dictionary<ulong, (byte[]? Key, uint Saved)> _used = [];
    private readonly HashSet<ulong> _released = [];
    private ulong _nextMailbox = 1;

    /// <summary>True if a message or the archive uses a link, or if the link waits for its removal. Call <see cref="MendMessages"/> first.</summary>
    public bool IsKnown(ulong link) => _used.ContainsKey(link) || _released.Contains(link);

    /// <summary>Removes the messages whose mailbox has lost its name, and counts the others again.</summary>
    public void MendMessages()
    {
        ulong lastUidValidity = 0;
        foreach ((var key, var value) in database.Rows(StoreTable.Mailboxes))
        {
            var mailbox = StoreRecords.ReadMailbox(value);
            (lastUidValidity, _nextMailbox) = (Math.Max(lastUidValidity, mailbox.UidValidity), Math.Max(_nextMailbox, mailbox.Id + 1));
            if (mailbox.Id != 0 && !_named.Add(mailbox.Id))
            {
                // Half of a RENAME is lost.
                Set(StoreTable.Mailboxes, key, null);
            }
        }

        var garbage = database.ReadAll(StoreTable.Garbage, [], (key, _) => StoreKeys.GarbageOf(key)).ToHashSet();
        ReadMessages(garbage);
        foreach (var entry in ArchiveIndex.OnStore(database))
        {
            _used.TryAdd(entry.Link, default);
        }

        _released.UnionWith(garbage.Where(one => one.Kind == GarbageKind.Link).Select(one => one.Id));
        _nextMailbox = garbage.Where(one => one.Kind == GarbageKind.Mailbox).Select(one => one.Id + 1).Append(_nextMailbox).Max();
        foreach (var one in garbage)
        {
            if (one.Kind == GarbageKind.Link ? _used.ContainsKey(one.Id) : _named.Contains(one.Id))
            {
                Set(StoreTable.Garbage, StoreKeys.Garbage(one), null);
            }
        }

        foreach ((var key, _) in database.Rows(StoreTable.Counters).Where(row => !_named.Contains(StoreKeys.NumberOf(row.Key))))
        {
            _nextMailbox = Math.Max(_nextMailbox, StoreKeys.NumberOf(key) + 1);
            Set(StoreTable.Counters, key, null);
        }

        Flush();
        Array.ForEach([.. _named], Count);
        Raise(StoreKeys.NextMailbox, _nextMailbox);
        Raise(StoreKeys.LastUidValidity, lastUidValidity);
        Raise(StoreKeys.NextLink, _used.Keys.Concat(_released).Select(link => link + 1).DefaultIfEmpty().Max());
        Flush();
    }

    /// <summary>Gives each message a structure, and removes the rows of all links that nothing uses. Their content must have been set aside.</summary>
    /// <param name="open">Opens a link's content, or returns null.</param>
    public async Task MendLinksAsync(Func<ulong, Stream?> open, IMessageAnalyzer analyzer, CancellationToken stop)
    {
        foreach (var link in _used.Keys.Where(link => database.Get(StoreTable.Structures, StoreKeys.Number(link)) is null))
        {
            MessageStructure structure;
            try
            {
                await using var content = open(link) ?? new MemoryStream();
                structure = await analyzer.AnalyzeAsync(content, stop);
            }
            catch (DamagedContentException)
            {
                structure = await analyzer.AnalyzeAsync(new MemoryStream(), stop);
            }

            Set(StoreTable.Structures, StoreKeys.Number(link), StructureRow.Write(structure));
        }

        foreach (var table in (StoreTable[])[StoreTable.Structures, StoreTable.Pieces, StoreTable.Checksums, StoreTable.Digests])
        {
            foreach ((var key, _) in database.Rows(table).Where(row => !IsKnown(StoreKeys.NumberOf(row.Key))))
            {
                Set(table, key, null);
                Raise(StoreKeys.NextLink, StoreKeys.NumberOf(key) + 1);
            }
        }

        Flush();
    }

    /// <summary>Counts the uses of each blob again. With too low a count, a blob would be deleted while a message needs it.</summary>
    /// <param name="nextBlob">A number above those of all blobs in the heap.</param>
    public void MendBlobs(ulong nextBlob)
    {
        var uses = database.Rows(StoreTable.Pieces).SelectMany(row => Piece.Read(row.Value)).CountBy(piece => piece.Blob).ToDictionary();
        foreach ((var key, var value) in database.Rows(StoreTable.Blobs))
        {
            var (row, count) = (BlobRow.Read(value), uses.GetValueOrDefault(StoreKeys.NumberOf(key)));
            nextBlob = Math.Max(nextBlob, StoreKeys.NumberOf(key) + 1);
            if (row.Uses != count)
            {
                Set(StoreTable.Blobs, key, count == 0 ? null : (row with { Uses = count }).Write());
            }
        }

        Raise(StoreKeys.NextBlob, Math.Max(nextBlob, uses.Keys.Select(blob => blob + 1).DefaultIfEmpty().Max()));
        Flush();
    }

    /// <summary>Records that the store has gone back in time, and syncs all changes.</summary>
    /// <param name="since">Unix time up to which nothing can have been lost.</param>
    public void Finish(long since)
    {
        if (History.Read(database) is { } history)
        {
            var (key, value) = history.With(history.Terms[^1].Number, StoreHistory.FirstLinkOf(database), TermKind.Repaired).TermsRow();
            Set(StoreTable.Default, key, value);
        }

        Flush();
        new Setback(since, IsKnownOld: true).Write(database);
    }

    public void Set(StoreTable table, byte[] key, byte[]? value)
    {
        _batch.Set(table, key, value);
        if (_batch.Length > 1 << 20)
        {
            Flush();
        }
    }

    public void Dispose() => _batch.Dispose();

    private void ReadMessages(HashSet<Garbage> garbage)
    {
        foreach ((var key, var value) in database.Rows(StoreTable.Messages))
        {
            var (mailbox, message) = (StoreKeys.NumberOf(key), StoreRecords.ReadMessage(StoreKeys.UidOf(key), value));
            _nextMailbox = Math.Max(_nextMailbox, mailbox + 1);
            if (!_named.Contains(mailbox))
            {
                Set(StoreTable.Messages, key, null);
                if (garbage.Contains(new(GarbageKind.Mailbox, mailbox)) && garbage.Add(new(GarbageKind.Link, message.Link)))
                {
                    Set(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Link, message.Link)), []);
                }
            }
            else if (!_used.TryAdd(message.Link, (key, message.Entry.Saved)))
            {
                // Half of a MOVE is lost. Expunging either message would remove the content of both, so only the later one stays.
                var other = _used[message.Link];
                var isLater = message.Entry.Saved >= other.Saved;
                Set(StoreTable.Messages, isLater ? other.Key! : key, null);
                _used[message.Link] = isLater ? (key, message.Entry.Saved) : other;
            }
        }
    }

    private void Count(ulong mailbox)
    {
        var counters = database.ReadCounters(mailbox) with { Usage = default(Usage) };
        foreach (var entry in database.ReadMessages(mailbox).Select(message => message.Entry))
        {
            counters = counters with
            {
                UidNext = Math.Max(counters.UidNext, entry.Uid + 1),
                HighestModSeq = Math.Max(counters.HighestModSeq, entry.ModSeq),
                Usage = counters.Usage?.Plus(1, entry.Size),
            };
        }

        Set(StoreTable.Counters, StoreKeys.Number(mailbox), StoreRecords.Write(counters));
    }

    private void Raise(byte[] key, ulong number)
    {
        if (number > (database.GetNumber(key) ?? 0))
        {
            Set(StoreTable.Default, key, StoreKeys.ValueOf(number));
            Flush();
        }
    }

    private void Flush()
    {
        database.Write(_batch, durable: false);
        _batch.Clear();
    }
}
