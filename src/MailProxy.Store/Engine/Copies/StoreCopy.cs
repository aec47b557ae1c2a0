namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Makes this store (the copy) identical to another store (the source). The copy receives pages of rows and commit groups, in the source's order. Links
/// (references to message content) keep their numbers. A link's MIME structure is written together with its content, so a row in <c>structures</c> means that
/// the content exists. Each method waits until its change is durable. After an exception, do not use the object again.
/// </summary>
internal sealed class StoreCopy(StoreParts parts)
{
    // The structures of links whose content is still missing.
    private readonly Dictionary<ulong, byte[]> _missing = [];

    // _added: the links that the current change has added. _wanted: the links whose content the current change has found missing.
    private readonly HashSet<ulong> _added = [];
    private List<ulong> _wanted = [];

    // Links below this number have been compared with the source. A higher number may stand for different content here and at the source.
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

    /// <exception cref="StoreUnusableException">This store already contains mail that did not come from the source.</exception>
    public void MustBeCopyOf(ulong sourceId)
    {
        if (parts.Database.GetNumber(StoreKeys.StoreId) != sourceId && parts.Database.ReadAll(StoreTable.Mailboxes, [], (_, _) => true, 1).Count > 0)
        {
            throw new StoreUnusableException(
                $"{parts.Engine.Location} has the mail of "
                + "another store. Nothing was changed. A copy needs an empty place.");
        }
    }

    /// <summary>Marks the store as incomplete, so that it serves no users until <see cref="TryEnd"/> succeeds.</summary>
    /// <param name="ownLinks">Links from this number on may stand for other content at the source. They are removed, so set them aside first.</param>
    /// <inheritdoc cref="MustBeCopyOf"/>
    public void Begin(ulong sourceId, ulong ownLinks = ulong.MaxValue)
    {
        MustBeCopyOf(sourceId);

        Commit(group =>
        {
            group.SetRow(StoreTable.Default, StoreKeys.StoreId, StoreKeys.ValueOf(sourceId));
            group.SetLocalRow(StoreTable.Default, StoreKeys.Incomplete, []);
            group.SetLocalRow(StoreTable.Default, StoreKeys.HasMaildirs, null);
        });
        foreach (var page in parts.Database.Rows(StoreTable.Structures, from: StoreKeys.Number(ownLinks)).Chunk(1_000))
        {
            Commit(group => Array.ForEach(page, row => group.ReleaseLink(StoreKeys.NumberOf(row.Key))));
        }

        // Pending removals must finish first, because the source may send a link that this store is still removing.
        parts.Sweeper.Drain();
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
                // If a local link has a different structure, its content may differ too, so the content is requested again.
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

    /// <summary>Replays a commit group of the source. Returns the links whose content the copy needs.</summary>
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

    /// <summary>
    /// Adds message content that the copy has asked for. Instead of content, the source may name another link that has the same content. If the copy no longer
    /// has that other link, the content stays missing. Returns the links whose content stayed missing, so that it can be requested again. The source
    /// sends empty content for a damaged message. The copy then keeps its own content, if it has any. Otherwise the message is damaged here too, by its size.
    /// </summary>
    public List<ulong> Add(IReadOnlyList<NewLink> links) => Commit(group =>
    {
        foreach (var link in links.Where(link => _missing.ContainsKey(link.Number)))
        {
            if (link.Draft is null && !Has(link.Source))
            {
                _wanted.Add(link.Number);
                continue;
            }

            if (link.Draft is not { Size: 0 } || !HasOwnCopy(link.Number))
            {
                Add(group, link);
            }

            group.SetStructure(link.Number, _missing[link.Number]);
            _missing.Remove(link.Number);
        }
    });

    /// <summary>Marks the copy as complete. Call this after the last page. Returns false, and changes nothing, if message content is still missing.</summary>
    public bool TryEnd()
    {
        if (_missing.Count == 0)
        {
            Commit(group => Array.ForEach([StoreKeys.Incomplete, StoreKeys.Setback], key => group.SetLocalRow(StoreTable.Default, key, null)));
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

    private bool HasOwnCopy(ulong link) => parts.Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null;

    private void Add(CommitGroup group, NewLink link)
    {
        // Any old link with this number is removed first. The old link may have different content. It may also be a file that a crash left behind, unknown to
        // the database.
        parts.Contents.Remove(link.Number);
        group.Contents.Forget(link.Number);
        if (_missing.ContainsKey(link.Number))
        {
            group.SetLocalRow(StoreTable.Digests, StoreKeys.Number(link.Number), null);
        }

        group.AddLink(link);
        _added.Add(link.Number);
    }

    private void Set(CommitGroup group, StoreTable table, byte[] key, byte[]? value, Predicate<ulong> has)
    {
        if (table != StoreTable.Structures)
        {
            group.SetRow(table, key, value);
            if (table == StoreTable.Default && key.AsSpan().SequenceEqual(StoreKeys.Terms))
            {
                StoreLayout.RaiseForHistory(group);
            }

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
