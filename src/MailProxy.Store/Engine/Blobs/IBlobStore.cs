using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>Keeps the octets of blobs. Any thread may call <see cref="TryRead"/>. Only the committer's thread may call the other methods.</summary>
internal interface IBlobStore
{
    /// <summary>A commit group begins.</summary>
    void Begin();

    /// <summary>Adds a blob to the group, and returns its place.</summary>
    /// <exception cref="IOException">The blob was not added.</exception>
    HeapPlace Add(ulong blob, ReadOnlySpan<byte> octets);

    /// <summary>Takes back the blobs that were added last.</summary>
    void TakeBack(IReadOnlyList<(ulong Blob, BlobRow Row)> blobs);

    /// <summary>The group deletes a blob, or gives it another place.</summary>
    void Delete(ulong blob, BlobRow row);

    /// <inheritdoc cref="IContentChanges.Write"/>
    void Write(StoreBatch batch, bool durable);

    /// <summary>The group could not be written.</summary>
    void Rollback();

    /// <summary>Reads a blob's stored octets. Returns false if the blob is not at the row's place any more.</summary>
    /// <exception cref="IOException">The octets are damaged, or cannot be read.</exception>
    bool TryRead(ulong blob, BlobRow row, Span<byte> octets);
}
