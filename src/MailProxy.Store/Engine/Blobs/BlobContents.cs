namespace MailProxy.Store.Engine.Blobs;

/// <summary>Keeps each message as a list of pieces. Each piece refers to a blob, which several messages can share (docs/store-layout.md).</summary>
internal sealed class BlobContents(DataFolder store, IBlobStore blobs, bool compressesDrafts) : IMessageContents
{
    private ulong _nextBlob = store.Database.GetNumber(StoreKeys.NextBlob) ?? 0;

    public int RemovalsToCollect => 0;

    public ulong NextBlob => _nextBlob;

    private SingleInstance Setting => store.Options.SingleInstance;

    public MessageDraft NewDraft() => new BlobDraft(
        store.Folders, store.Analyzer, store.Options.MaxMessageOctets, compresses: compressesDrafts && Setting == SingleInstance.Delivery)
    {
        Checksums = store.Engine.HasChecksumRows ? new() : null,
    };

    public bool NeedsPreparing(MessageDraft draft, int links) =>
        Setting == SingleInstance.Parts || (Setting == SingleInstance.Content && draft.Size >= PieceSplitter.SharedFrom);

    public void Prepare(MessageDraft draft)
    {
        if (NeedsPreparing(draft, 1))
        {
            ((BlobDraft)draft).Split(Setting);
        }
    }

    public IContentChanges BeginChanges()
    {
        blobs.Begin();
        return new BlobChanges(this, store.Database, blobs);
    }

    /// <summary>Returns the number of a new blob. Only the committer's thread may call this method.</summary>
    public ulong TakeBlob() => _nextBlob++;

    public MessageContent? Open(ulong link) =>
        store.Database.Get(StoreTable.Pieces, StoreKeys.Number(link)) is { } pieces ? new PieceContent(Piece.Read(pieces), store.Database, blobs) : null;

    // There is nothing to do here, because BlobChanges.Forget deletes the link together with its unused blobs.
    public void Remove(ulong link)
    {
    }

    public void SyncRemovals()
    {
    }

    // The engine owns the blobs.
    public void Dispose()
    {
    }
}
