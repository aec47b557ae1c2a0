using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>Stores the data of blobs. Any thread may call <see cref="TryRead"/>. Only the committer's thread may call the other methods.</summary>
internal interface IBlobStore
{
    /// <summary>Called at the start of each commit group.</summary>
    void Begin();

    /// <summary>Adds a blob to the current commit group, and returns the blob's position.</summary>
    /// <exception cref="IOException">The blob was not added.</exception>
    HeapPosition Add(ulong blob, ReadOnlySpan<byte> octets);

    /// <summary>Removes the given blobs again. They must come from the most recent calls of <see cref="Add"/>.</summary>
    void TakeBack(IReadOnlyList<(ulong Blob, BlobRow Row)> blobs);

    /// <summary>Marks a blob's stored data as unused. Called when the current commit group deletes or moves the blob.</summary>
    void Delete(ulong blob, BlobRow row);

    /// <inheritdoc cref="IContentChanges.Write"/>
    void Write(StoreBatch batch, bool durable);

    /// <summary>Called if the current commit group could not be written.</summary>
    void Rollback();

    /// <summary>Reads a blob's stored octets. Returns false if the blob has been moved or deleted since its row was read.</summary>
    /// <exception cref="IOException">The octets are damaged, or cannot be read.</exception>
    bool TryRead(ulong blob, BlobRow row, Span<byte> octets);
}
