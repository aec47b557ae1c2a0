using MailProxy.Store.Engine.Blobs;

namespace MailProxy.Store.Engine.Heap;

/// <summary>The engine <c>heap</c>: contents and changes are appended to segments, and the database is an index of them.</summary>
internal sealed class HeapStorage(DataFolder folder) : LocalStorage(folder)
{
    public override EngineKind Kind => EngineKind.Heap;

    public override bool HasChecksumRows => false;

    /// <summary>The segments. Null until the database is open.</summary>
    public HeapBlobs? Blobs { get; private set; }

    protected override bool IsDatabaseSynced => false;

    protected override HeapPosition HeapEnd => Blobs?.End ?? default;

    public override IMessageContents OpenContents() => new BlobContents(Folder, Blobs!, compressesDrafts: false);

    public override IDisposable StartWorker(StoreParts parts) => new HeapReclaimer(parts, Blobs!);

    public override void Dispose()
    {
        Blobs?.Dispose();
        base.Dispose();
    }

    protected override void Replay(ref StoreDatabase database, ReachMark? mark, ref bool hasLostEnd)
    {
        var index = new HeapIndex(database);
        database = index;
        var replay = new HeapReplay(new(Folder.Folders), index, Folder.Logger);
        var end = replay.Run(mark?.HeapEnd ?? default, new(Folder.SetAside, Folder.Options.SingleInstance));
        Blobs = new(new(Folder.Folders), index, Folder.Options.Heap, end);
        hasLostEnd = replay.HasCutTail;
    }
}
