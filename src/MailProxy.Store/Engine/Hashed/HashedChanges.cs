namespace MailProxy.Store.Engine.Hashed;

/// <summary>Creates each hard link of a commit group immediately, and syncs the links' folders before the database records the links.</summary>
internal sealed class HashedChanges(StoreFolders folders, StoreDatabase database, DeferredSync deferredSync) : IContentChanges
{
    private readonly HashSet<string> _folderSyncs = [];

    // The messages whose files are not yet synced, by link number. Their content is also written to the database, as part of the batch.
    private readonly Dictionary<ulong, HashedDraft> _unsynced = [];

    public void Add(ulong link, MessageDraft draft)
    {
        var file = (HashedDraft)draft;
        if (file.Path is null)
        {
            file.WriteUnsynced(link);
        }

        if (!file.TryTakeLink(link))
        {
            file.MakeDurable();
            Link(link, file.Path!);
        }
        else if (file.IsDurable)
        {
            PrepareFolder(link);
        }
        else
        {
            _unsynced.Add(link, file);
        }
    }

    public void Copy(ulong link, ulong source)
    {
        if (_unsynced.ContainsKey(source) || deferredSync.Has(source))
        {
            // Sync the original's file before the copy gets its hard link. After a crash, an unsynced file is restored only if the original message still
            // exists. Without the sync, the copy could lose its content if the original is deleted.
            folders.Files.Sync(folders.LinkPath(source));
        }

        Link(link, folders.LinkPath(source));
    }

    public void Release(ulong link) => _unsynced.Remove(link);

    public void Forget(ulong link)
    {
    }

    public void Write(StoreBatch batch, bool durable)
    {
        foreach (var folder in _folderSyncs)
        {
            folders.Files.SyncFolder(folder);
        }

        foreach ((var link, var draft) in _unsynced)
        {
            batch.Put(StoreTable.Unsynced, StoreKeys.Number(link), draft.Content);
        }

        database.Write(batch, durable);
    }

    public void Publish()
    {
        foreach ((var link, var draft) in _unsynced)
        {
            deferredSync.Add(link, draft.Content.Length);
        }
    }

    // The folders that this group has created may not be synced, so the next group prepares them again.
    public void Rollback() => folders.PreparedFolder = null;

    private void Link(ulong link, string source)
    {
        PrepareFolder(link);
        folders.Link(source, link);
    }

    // Creates a link's folder and marks it for syncing. The first link in a folder also marks the folders above it, because they may be new and unsynced.
    private void PrepareFolder(ulong link)
    {
        var path = folders.FoldersOf(link);
        if (folders.PreparedFolder != path[0])
        {
            folders.Files.MakeFolder(path[0]);
            _folderSyncs.UnionWith(path);
            folders.PreparedFolder = path[0];
        }

        _folderSyncs.Add(path[0]);
    }
}
