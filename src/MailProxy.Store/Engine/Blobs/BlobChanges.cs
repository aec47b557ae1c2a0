namespace MailProxy.Store.Engine.Blobs;

/// <summary>Collects the links and blobs that one commit group creates and deletes.</summary>
internal sealed class BlobChanges(BlobContents contents, StoreDatabase database, IBlobStore store) : IContentChanges
{
    // The database rows to write. A link's row is deleted if its value is null. A blob's row is deleted if its reference count (Uses) is 0.
    private readonly Dictionary<ulong, Piece[]?> _links = [];
    private readonly Dictionary<ulong, BlobRow> _blobs = [];

    // The new blobs that other messages can share, by digest.
    private readonly Dictionary<byte[], ulong> _instances = new(KeyComparer.Instance);

    private readonly Dictionary<MessageDraft, Piece[]> _drafts = [];
    private readonly HashSet<ulong> _intact = [];

    public void Add(ulong link, MessageDraft draft)
    {
        if (!_drafts.TryGetValue(draft, out var pieces))
        {
            _drafts.Add(draft, pieces = Store((BlobDraft)draft));
        }

        Link(link, pieces);
    }

    public void Copy(ulong link, ulong source) => Link(link, PiecesOf(source) ?? throw new StoreFaultException("The message to copy has no content."));

    public void Release(ulong link)
    {
    }

    public void Forget(ulong link)
    {
        foreach (var piece in PiecesOf(link) ?? [])
        {
            if (RowOf(piece.Blob) is { } row)
            {
                _blobs[piece.Blob] = row with { Uses = row.Uses - 1 };
            }
        }

        _links[link] = null;
    }

    /// <summary>Copies a blob to the end of the heap's files. Does nothing if the blob has been deleted or moved in the meantime.</summary>
    public void Move(ulong blob, Heap.HeapPosition from, ReadOnlySpan<byte> octets)
    {
        if (RowOf(blob) is { Uses: > 0 } row && row.Place == from)
        {
            _blobs[blob] = row with { Place = store.Add(blob, octets) };
            store.Delete(blob, row);
        }
    }

    public void Write(StoreBatch batch, bool durable)
    {
        foreach ((var link, var pieces) in _links)
        {
            batch.Set(StoreTable.Pieces, StoreKeys.Number(link), pieces is null ? null : Piece.Write(pieces));
        }

        foreach ((var blob, var row) in _blobs)
        {
            batch.Set(StoreTable.Blobs, StoreKeys.Number(blob), row.Uses > 0 ? row.Write() : null);
            if (row.Digest.Length > 0 && (_instances.TryGetValue(row.Digest, out var instance) ? instance == blob : row.Uses == 0))
            {
                batch.Set(StoreTable.Instances, row.Digest, row.Uses > 0 ? StoreKeys.Number(blob) : null);
            }

            if (row.Uses == 0)
            {
                store.Delete(blob, row);
            }
        }

        if (_drafts.Count > 0)
        {
            batch.PutNumber(StoreKeys.NextBlob, contents.NextBlob);
        }

        (store as Heap.HeapBlobs)?.Messages = _drafts.Count;
        store.Write(batch, durable);
    }

    public void Publish()
    {
    }

    public void Rollback() => store.Rollback();

    private void Link(ulong link, Piece[] pieces)
    {
        // Only reading can fail. So all rows are read first, and a failure leaves everything unchanged.
        foreach (var piece in pieces)
        {
            _blobs[piece.Blob] = RowOf(piece.Blob) ?? throw new StoreFaultException("The database has lost a blob; restore it from a backup.");
        }

        foreach (var piece in pieces)
        {
            _blobs[piece.Blob] = _blobs[piece.Blob] with { Uses = _blobs[piece.Blob].Uses + 1 };
        }

        _links[link] = pieces;
    }

    private Piece[] Store(BlobDraft draft)
    {
        List<Piece> pieces = [];
        List<(ulong Blob, BlobRow Row)> added = [];
        var buffer = ArrayPool<byte>.Shared.Rent(Piece.MaxOctets);
        try
        {
            foreach (var piece in draft.Pieces)
            {
                if (Find(piece) is not { } blob)
                {
                    blob = contents.TakeBlob();
                    added.Add((blob, new(0, piece.StoredLength, piece.Compression, store.Add(blob, draft.OctetsOf(piece, buffer)), piece.Digest)));
                    _instances[piece.Digest] = blob;
                }

                pieces.Add(new(blob, piece.Length, piece.LineLength));
            }
        }
        catch (Exception error) when (error is IOException or StoreFaultException)
        {
            added.ForEach(one => _instances.Remove(one.Row.Digest));
            store.TakeBack(added);
            throw;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        added.ForEach(one => _blobs.Add(one.Blob, one.Row));
        return [.. pieces];
    }

    private ulong? Find(DraftPiece piece) => piece.Digest.Length == 0 ? null
        : _instances.TryGetValue(piece.Digest, out var blob) ? blob
        : database.Get(StoreTable.Instances, piece.Digest) is { } value && IsIntact(StoreKeys.NumberOf(value), piece) ? StoreKeys.NumberOf(value) : null;

    // A stored blob is read before it is shared. Otherwise new mail, and a message from a backup, would inherit its damage.
    private bool IsIntact(ulong blob, DraftPiece piece)
    {
        if (_intact.Contains(blob))
        {
            return true;
        }

        try
        {
            return RowOf(blob) is { } row && PieceContent.Matches(store, blob, row, piece.Digest) && _intact.Add(blob);
        }
        catch (Exception error) when (error is DamagedContentException || DamagedContentException.IsAboutOneFile(error))
        {
            return false;
        }
    }

    private Piece[]? PiecesOf(ulong link) =>
        _links.TryGetValue(link, out var pieces) ? pieces : database.Get(StoreTable.Pieces, StoreKeys.Number(link)) is { } value ? Piece.Read(value) : null;

    private BlobRow? RowOf(ulong blob) =>
        _blobs.TryGetValue(blob, out var row) ? row : database.Get(StoreTable.Blobs, StoreKeys.Number(blob)) is { } value ? BlobRow.Read(value) : null;
}
