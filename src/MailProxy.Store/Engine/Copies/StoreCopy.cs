namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Makes a store equal to another one, its source. The copy gets pages of rows and commit groups in the order in which the source had them. Links keep their
/// numbers. A link's structure is written together with its content, so a row in <c>structures</c> means that the content is there. Each method waits until
/// its change is durable. After an exception, do not use the object again.
/// </summary>
internal sealed class StoreCopy(StoreParts parts)
{
    // The structures of links whose content is still missing.
    private readonly Dictionary<ulong, byte[]> _missing = [];

    // The links that the current change has added, and those whose content it has found missing.
    private readonly HashSet<ulong> _added = [];
    private List<ulong> _wanted = [];

    // The links below this number were compared with the source's. A higher link that is here may have other content there.
    private ulong _compared;

    /// <summary>The links whose content the copy needs.</summary>
    public IEnumerable<ulong> Missing => _missing.Keys;

    /// <summary>Reads the content of a link. The caller must dispose the draft.</summary>
    public MessageDraft Receive(Stream content, long length)
    {
        var draft = parts.Contents.NewDraft();
        try
        {
            draft.CopyFrom(content, length);
            if (parts.Contents.NeedsPreparing(draft, 1))
            {
                parts.Contents.Prepare(draft);
            }

            return draft;
        }
        catch
        {
            draft.Dispose();
            throw;
        }
    }

    /// <summary>Marks the store as incomplete, so that it cannot be served before <see cref="TryEnd"/>.</summary>
    /// <exception cref="StoreUnusableException">The store has mail that is not the source's.</exception>
    public void Begin(ulong sourceId)
    {
        if (parts.Database.GetNumber(StoreKeys.StoreId) != sourceId && parts.Database.ReadAll(StoreTable.Mailboxes, [], (_, _) => true, 1).Count > 0)
        {
            throw new StoreUnusableException(
                $"{(parts.Base.Engine == EngineKind.Database ? $"The schema {parts.Options.Database.Schema}" : parts.Base.Folders.Data)} has the mail of "
                + "another store. Nothing was changed. A copy needs an empty place.");
        }

        // The source may still have links that this store has deleted.
        parts.Sweeper.Drain();
        Commit(group =>
        {
            var id = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(id, sourceId);
            group.SetRow(StoreTable.Default, StoreKeys.StoreId, id);
            group.SetLocalRow(StoreTable.Default, StoreKeys.Incomplete, []);
            group.SetLocalRow(StoreTable.Default, StoreKeys.HasMaildirs, null);
        });
    }

    /// <summary>Replaces a range of rows. Returns the links whose content the copy needs.</summary>
    public List<ulong> Apply(TablePage page) => Commit(group =>
    {
        Dictionary<byte[], byte[]> own = new(KeyComparer.Instance);
        group.Database.Scan(page.Table, page.Start, page.End, (key, value) => own.TryAdd(key.ToArray(), value.ToArray()));
        foreach (var row in new StoreBatch.BatchReader(page.Rows))
        {
            var key = row.Key.ToArray();
            if (SharedRows.Has(page.Table, key) && !(own.Remove(key, out var value) && row.Value.SequenceEqual(value)))
            {
                // If the link is here with another structure, it may have other content.
                Set(group, page.Table, key, row.Value.ToArray(), _ => false);
            }
        }

        foreach (var key in own.Keys.Where(key => SharedRows.Has(page.Table, key)))
        {
            Set(group, page.Table, key, null, _ => true);
        }

        if (page.Table == StoreTable.Structures)
        {
            _compared = page.End is null ? ulong.MaxValue : StoreKeys.NumberOf(page.End);
        }
    });

    /// <summary>Repeats a commit group of the source. Returns the links whose content the copy needs.</summary>
    public List<ulong> Apply(IReadOnlyList<NewLink> links, byte[] rows) => Commit(group =>
    {
        foreach (var link in links.Where(link => link.Draft is not null || Has(link.Source)))
        {
            Add(group, link);
        }

        foreach (var row in new StoreBatch.BatchReader(rows))
        {
            if (SharedRows.Has(row.Table, row.Key))
            {
                Set(group, row.Table, row.Key.ToArray(), row.IsDeletion ? null : row.Value.ToArray(), Has);
            }
        }
    });

    /// <summary>Adds contents that the copy has asked for. Returns the links that it still needs, because their source is gone.</summary>
    public List<ulong> Add(IReadOnlyList<NewLink> links) => Commit(group =>
    {
        foreach (var link in links.Where(link => _missing.ContainsKey(link.Number)))
        {
            if (link.Draft is null && !Has(link.Source))
            {
                _wanted.Add(link.Number);
                continue;
            }

            Add(group, link);
            group.SetStructure(link.Number, _missing[link.Number]);
            _missing.Remove(link.Number);
        }
    });

    /// <summary>Call this after the last page. Returns false, and changes nothing, if contents are still missing.</summary>
    public bool TryEnd()
    {
        if (_missing.Count == 0)
        {
            Commit(group => group.SetLocalRow(StoreTable.Default, StoreKeys.Incomplete, null));
        }

        return _missing.Count == 0;
    }

    private List<ulong> Commit(Action<CommitGroup> apply)
    {
        _added.Clear();
        _wanted = [];
        parts.Committer.Commit(apply);
        return _wanted;
    }

    private void Add(CommitGroup group, NewLink link)
    {
        // The link may be here with other content, or a crash may have left a file that the database does not know.
        parts.Contents.Remove(link.Number);
        group.Contents.Forget(link.Number);
        group.AddLink(link);
        _added.Add(link.Number);
    }

    private void Set(CommitGroup group, StoreTable table, byte[] key, byte[]? value, Predicate<ulong> has)
    {
        if (table != StoreTable.Structures)
        {
            group.SetRow(table, key, value);
            return;
        }

        var link = StoreKeys.NumberOf(key);
        if (value is null)
        {
            _missing.Remove(link);
            group.ReleaseLink(link);
        }
        else if (has(link))
        {
            group.SetStructure(link, value);
        }
        else
        {
            _missing[link] = value;
            _wanted.Add(link);
        }
    }

    private bool Has(ulong link) =>
        _added.Contains(link)
            || (link < _compared && !_missing.ContainsKey(link) && parts.Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null);
}
