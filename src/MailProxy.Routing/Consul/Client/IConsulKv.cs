namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's key/value store. If <see cref="ConsulKey"/> does not accept a key, the methods throw ArgumentException and send nothing.</summary>
public interface IConsulKv
{
    /// <summary>
    /// Reads one key, or returns null if the key does not exist. If the ACL forbids reading the key, this method throws. (<see cref="ListAsync"/> silently
    /// leaves such a key out.)
    /// </summary>
    Task<ConsulAnswer<KvPair?>> GetAsync(string key, ConsulQuery query, CancellationToken cancellationToken);

    /// <summary>Reads all keys below a prefix that ends with <c>/</c>. Keys that the ACL forbids are left out without an error.</summary>
    Task<ConsulAnswer<IReadOnlyList<KvPair>>> ListAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken);

    /// <summary>Lists the names of all keys below a prefix that ends with <c>/</c>.</summary>
    Task<ConsulAnswer<IReadOnlyList<string>>> KeysAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken);

    /// <summary>
    /// Says whether a folder has keys, without sending them. The index is that of <see cref="ListAsync"/>, or a higher one
    /// if the name of another key begins with the folder's.
    /// </summary>
    Task<ConsulAnswer<bool>> LookAtFolderAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Writes a key. After a temporary fault, the caller can safely try again.</summary>
    Task PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken);

    /// <summary>
    /// Writes a key if its ModifyIndex is still <paramref name="modifyIndex"/>. The index 0 means that the key must not exist. After a temporary fault, read
    /// the key again, because the write may have succeeded.
    /// </summary>
    Task<bool> CasAsync(string key, ReadOnlyMemory<byte> value, ulong modifyIndex, CancellationToken cancellationToken);

    /// <summary>
    /// Writes a key and locks it for a session. Returns false if another session holds the lock. Also returns false during the lock delay: the time for which
    /// Consul keeps a key blocked after its holder's session has ended.
    /// </summary>
    Task<bool> AcquireAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken);

    /// <summary>Writes a key and unlocks it. Returns false if the session has not locked the key.</summary>
    Task<bool> ReleaseAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken);

    /// <summary>Deletes a key. Does nothing if the key does not exist.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Deletes a key if its ModifyIndex is still <paramref name="modifyIndex"/>. Do not pass 0 as the index.</summary>
    Task<bool> DeleteCasAsync(string key, ulong modifyIndex, CancellationToken cancellationToken);

    /// <summary>Deletes all keys below a prefix that ends with <c>/</c>.</summary>
    Task DeleteTreeAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Reads the keys of a folder whose names have this beginning.</summary>
    /// <param name="beginning">Each character is one octet of UTF-8. It must be fit for a URL's path.</param>
    Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadPartAsync(string folder, string beginning, PartRead what, ConsulQuery query, CancellationToken stop);
}

public enum PartRead
{
    Pairs,

    /// <summary>Only the key whose name is the beginning itself.</summary>
    OwnKey,

    /// <summary>No key, but the index. Consul begins to send the names, and is not heard out.</summary>
    Index,
}
