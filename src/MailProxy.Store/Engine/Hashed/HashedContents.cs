namespace MailProxy.Store.Engine.Hashed;

/// <summary>Keeps each message in a file. Each link is a hard link to that file (docs/store-layout.md).</summary>
internal sealed class HashedContents : IMessageContents
{
    private readonly DataFolder _store;
    private readonly FileSystemSync? _fileSystem;
    private readonly DeferredSync _deferredSync;

    /// <summary>Cleans up after a crash.</summary>
    public HashedContents(DataFolder store)
    {
        _store = store;
        _fileSystem = FileSystemSync.TryOpen(store.Folders.Messages);
        try
        {
            StartRecovery.SetUnrecordedLinksAside(store);
            UnsyncedMessages.Restore(store.Folders, store.Database, _fileSystem, store.Logger);
        }
        catch
        {
            _fileSystem?.Dispose();
            throw;
        }

        _deferredSync = new DeferredSync(store.Database, _fileSystem is null ? null : _fileSystem.Sync, store.Folders.Files, store.Logger, store.Time);
    }

    // Removals are synced in large batches, because each such sync covers the whole file system.
    public int RemovalsToCollect => 1_024;

    private StoreFolders Folders => _store.Folders;

    public MessageDraft NewDraft() =>
        new HashedDraft(Folders, _store.Sequences.Links, _store.Analyzer, _store.Options.MaxMessageOctets) { Checksums = new() };

    // Preparing means writing and syncing the message's file before the commit. A small message, which is still in memory, needs no preparing if it goes to a
    // single mailbox and the database has room for its content. If this store is a copy of another store, small messages are never prepared, because the file's
    // name (the link number) is not known until the commit.
    public bool NeedsPreparing(MessageDraft draft, int links) => !draft.IsInMemory || (!_store.IsCopy && (links != 1 || !_deferredSync.HasRoom));

    public void Prepare(MessageDraft draft) => ((HashedDraft)draft).MakeDurable();

    public IContentChanges BeginChanges() => new HashedChanges(Folders, _store.Database, _deferredSync);

    public MessageContent? Open(ulong link) =>
        Folders.Files.TryOpen(Folders.LinkPath(link)) is { } file ? new FileContent(Folders.Files, file, RandomAccess.GetLength(file), ownsFile: true) : null;

    public void Remove(ulong link) => Folders.Files.Remove(Folders.LinkPath(link));

    public void SyncRemovals() => Folders.Files.SyncFileSystem(Folders.Messages);

    public void Dispose()
    {
        _deferredSync.Dispose();
        _fileSystem?.Dispose();
    }
}
