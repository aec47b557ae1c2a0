namespace MailProxy.Store.Engine.Postgres;

/// <summary>
/// Filters out unnecessary writes to the table <c>default</c>. Every commit group writes the store's sequence numbers there, even if they are unchanged, and
/// each written row slows the server down.
/// </summary>
internal sealed class DefaultRows
{
    // These keys are never written to PostgreSQL. The key "last-group" is needed only by RocksDB, after a full disk. The key "open-link" is needed only by
    // engines with a file for each message.
    private static readonly byte[][] Unused = [StoreKeys.LastGroup, StoreKeys.OpenLink];

    // The values that this connection has written. They always match the server's values, because the connection is not used after a failed write.
    private readonly Dictionary<byte[], byte[]> _written = new(KeyComparer.Instance);

    /// <summary>Removes the unnecessary writes, and remembers the values of the others. A null value deletes its row.</summary>
    public void Trim(Dictionary<byte[], ReadOnlyMemory<byte>?> writes)
    {
        foreach ((var key, var value) in writes)
        {
            if (value is not { } octets)
            {
                _written.Remove(key);
            }
            else if (Unused.Contains(key, KeyComparer.Instance) || (_written.TryGetValue(key, out var known) && octets.Span.SequenceEqual(known)))
            {
                writes.Remove(key);
            }
            else
            {
                _written[key] = octets.ToArray();
            }
        }
    }
}
