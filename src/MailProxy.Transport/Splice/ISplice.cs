namespace MailProxy.Transport.Splice;

/// <summary>Two connections that are joined (a splice): the octets from one peer go to the other.</summary>
public interface ISplice
{
    /// <summary>The number of octets moved to the store. Any thread may read this number, but it may be slightly outdated.</summary>
    long MovedToStore { get; }

    /// <summary>The number of octets moved to the client. Any thread may read this number, but it may be slightly outdated.</summary>
    long MovedToClient { get; }

    /// <summary>True if the store was the first to close or break its side. Any thread may read this, but it may be slightly outdated.</summary>
    bool HasStoreLeft => false;

    /// <summary>
    /// Stops both directions soon, and gives both connections back to the splice's owner. The owner may write a goodbye to <c>Transport.Output</c>, but cannot
    /// use Input. The owner must dispose both connections. This method may be called from any thread, even after the splice has ended.
    /// </summary>
    void Stop();

    /// <summary>
    /// Stops at the next boundary between two commands, with <see cref="SpliceEnd.AtBoundary"/>. The client has then received everything up to the boundary and
    /// nothing after it, so the owner can send a goodbye. The splice stops at once, as with <see cref="Stop"/>, in two cases: it has no
    /// <see cref="ISpliceFollower"/>, or no boundary comes within <see cref="SpliceSettings.BoundaryLimit"/>. Any thread can call this method, at any time and
    /// more than once.
    /// </summary>
    void StopAtBoundary();
}
