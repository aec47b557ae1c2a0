namespace MailProxy.Store.Engine.Postgres;

/// <summary>Finds the needless writes to the table <c>default</c>. Each group writes its numbers, and each write of a row slows the server down.</summary>
internal sealed class DefaultRows
{
    // Only RocksDB on a full disk needs last-group. Only engines with a file for each message need open-link.
    private static readonly byte[][] Unused = [StoreKeys.LastGroup, StoreKeys.OpenLink];

    // What this connection has written. A failed write ends the connection, so these values are always the server's.
    private readonly Dictionary<byte[], byte[]> _written = new(KeyComparer.Instance);

    /// <summary>Removes the needless writes, and notes the others. A null value deletes its row.</summary>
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
