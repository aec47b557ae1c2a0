namespace MailProxy.Store.Engine.Contents;

/// <summary>The SHA-256 digests of messages. A digest is computed when it is first needed, and stored when this object is disposed.</summary>
internal sealed class ContentDigests(StoreParts parts) : IDisposable
{
    private readonly List<(ulong Link, byte[] Digest)> _computed = [];

    /// <summary>Returns a message's digest, or null if the message is gone.</summary>
    public byte[]? Of(MailboxState mailbox, uint uid)
    {
        if (mailbox.Find(uid, parts.Database) is not { Link: var link })
        {
            return null;
        }

        if (parts.Database.Get(StoreTable.Digests, StoreKeys.Number(link)) is { Length: SHA256.HashSizeInBytes } known)
        {
            return known;
        }

        using var content = parts.OpenContent(mailbox, uid);
        if (content is null)
        {
            return null;
        }

        _computed.Add((link, SHA256.HashData(content)));
        return _computed[^1].Digest;
    }

    // This method stores the digests, but does not wait for the write. A failed write is ignored, so that operators can still move users away from a full disk.
    // Lost digests can be computed again.
    public void Dispose()
    {
        if (_computed.Count > 0)
        {
            parts.Committer.Submit(new BackgroundChange(group => _computed.ForEach(one => group.SetDigest(one.Link, one.Digest))));
        }
    }
}
