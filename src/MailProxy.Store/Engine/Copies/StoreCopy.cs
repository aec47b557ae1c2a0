namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Makes a store equal to another one, its source. The copy gets pages of rows and commit groups in the order in which the source had them. Links keep their
/// numbers. A link's structure is written together with its content, so a row in <c>structures</c> means that the content is there. The methods may be called
/// before earlier calls are complete, but only by one thread at a time.
/// </summary>
internal sealed class StoreCopy(StoreParts parts)
{
    // The structures of links whose content is still missing. Only the committer's thread uses these fields.
    private readonly Dictionary<ulong, byte[]> _missing = [];

    // The links that the current commit group has added (true) or released (false).
    private readonly Dictionary<ulong, bool> _inGroup = [];
    private CommitGroup? _group;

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

    /// <summary>Marks the store as incomplete, so that it cannot be served before <see cref="EndAsync"/>.</summary>
    /// <exception cref="StoreUnusableException">The store has mail that is not the source's.</exception>
    public async Task BeginAsync(ulong sourceId, CancellationToken stop)
    {
        if (parts.Database.GetNumber(StoreKeys.StoreId) != sourceId && parts.Database.ReadAll(StoreTable.Mailboxes, [], (_, _) => true, 1).Count > 0)
        {
            throw new StoreUnusableException(
                $"{(parts.Base.Engine == EngineKind.Database ? $"The schema {parts.Options.Database.Schema}" : parts.Base.Folders.Data)} has the mail of "
                + "another store. Nothing was changed. A copy needs an empty place.");
        }

        // The source may still have links that this store has deleted.
        await parts.Sweeper.DrainAsync();
        await parts.Committer.SubmitAsync(
            group =>
            {
                group.SetLocalRow(StoreTable.Default, StoreKeys.Incomplete, []);
                group.SetLocalRow(StoreTable.Default, StoreKeys.HasMaildirs, null);
                return true;
            },
            stop);
    }

    /// <summary>Replaces a range of rows. Returns the links whose content the copy needs.</summary>
    public async Task<List<ulong>> ApplyAsync(TablePage page, CancellationToken stop)
    {
        // The comparison below reads the database, so the earlier changes must be written.
        await parts.Committer.SubmitAsync(_ => true, stop);
        return await SubmitAsync(
            (group, wanted) =>
            {
                Dictionary<byte[], byte[]> own = new(KeyComparer.Instance);
                group.Database.Scan(page.Table, page.Start, page.End, (key, value) => own.TryAdd(key.ToArray(), value.ToArray()));
                foreach (var row in new StoreBatch.BatchReader(page.Rows))
                {
                    var key = row.Key.ToArray();
                    var isPresent = own.Remove(key, out var value);
                    if (SharedRows.Has(page.Table, key) && !(isPresent && row.Value.SequenceEqual(value)))
                    {
                        Set(group, page.Table, key, row.Value.ToArray(), wanted, isPresent);
                    }
                }

                foreach (var key in own.Keys.Where(key => SharedRows.Has(page.Table, key)))
                {
                    Set(group, page.Table, key, null, wanted, true);
                }
            },
            stop);
    }

    /// <summary>Repeats a commit group of the source. Returns the links whose content the copy needs.</summary>
    public Task<List<ulong>> ApplyAsync(IReadOnlyList<NewLink> links, byte[] rows, CancellationToken stop) => SubmitAsync(
        (group, wanted) =>
        {
            foreach (var link in links.Where(link => link.Draft is not null || Has(group, link.Source)))
            {
                Add(group, link);
            }

            foreach (var row in new StoreBatch.BatchReader(rows))
            {
                if (SharedRows.Has(row.Table, row.Key))
                {
                    Set(group, row.Table, row.Key.ToArray(), row.IsDeletion ? null : row.Value.ToArray(), wanted, null);
                }
            }
        },
        stop);

    /// <summary>Adds contents that the copy has asked for. Returns the links that it still needs, because their source is gone.</summary>
    public Task<List<ulong>> AddAsync(IReadOnlyList<NewLink> links, CancellationToken stop) => SubmitAsync(
        (group, wanted) =>
        {
            foreach (var link in links.Where(link => _missing.ContainsKey(link.Number)))
            {
                if (link.Draft is null && !Has(group, link.Source))
                {
                    wanted.Add(link.Number);
                    continue;
                }

                Add(group, link);
                group.SetStructure(link.Number, _missing[link.Number]);
                _missing.Remove(link.Number);
            }
        },
        stop);

    /// <summary>Call this after the last page. Returns false, and changes nothing, if contents are still missing.</summary>
    public Task<bool> EndAsync(CancellationToken stop) => parts.Committer.SubmitAsync(
        group =>
        {
            if (_missing.Count == 0)
            {
                group.SetLocalRow(StoreTable.Default, StoreKeys.Incomplete, null);
            }

            return _missing.Count == 0;
        },
        stop);

    private Task<List<ulong>> SubmitAsync(Action<CommitGroup, List<ulong>> apply, CancellationToken stop) => parts.Committer.SubmitAsync(
        group =>
        {
            if (group != _group)
            {
                _group = group;
                _inGroup.Clear();
            }

            List<ulong> wanted = [];
            apply(group, wanted);
            return wanted;
        },
        stop);

    private void Add(CommitGroup group, NewLink link)
    {
        // A crash may have left a file that the database does not know.
        parts.Contents.Remove(link.Number);
        group.AddLink(link);
        _inGroup[link.Number] = true;
    }

    /// <param name="isPresent">Whether the database has the row, or null if that is not known.</param>
    private void Set(CommitGroup group, StoreTable table, byte[] key, byte[]? value, List<ulong> wanted, bool? isPresent)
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
            _inGroup[link] = false;
            group.ReleaseLink(link);
        }
        else if (isPresent ?? Has(group, link))
        {
            group.SetStructure(link, value);
        }
        else
        {
            _missing[link] = value;
            wanted.Add(link);
        }
    }

    private bool Has(CommitGroup group, ulong link) => _inGroup.TryGetValue(link, out var isThere)
        ? isThere : group.Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null;
}
