namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// A key with the highest ModifyIndex that a proxy has seen in a folder. The folder's own index also goes back when Consul
/// forgets the tombstone of a deleted key. This key goes back only with a restore.
/// </summary>
internal sealed class FolderMark(string name, FeedContext context)
{
    private const int Attempts = 5;

    private readonly string _key = new ConsulKeys(context.Prefix).Newest(name);
    private ulong _written;

    /// <summary>True if Consul proves that it has had the write with this index.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<bool> CoversAsync(ulong index, CancellationToken stop)
    {
        _written = ValueOf(await ReadAsync(stop));
        return _written >= index;
    }

    /// <summary>Call this after an answer has been used. If it fails, a deletion may later be reported as a restore.</summary>
    public async Task RaiseAsync(ulong index, CancellationToken stop)
    {
        try
        {
            // Another proxy may be faster, with a lower index.
            for (var attempt = 0; attempt < Attempts && index > _written; attempt++)
            {
                var pair = await ReadAsync(stop);
                var value = Encoding.ASCII.GetBytes(index.ToString(CultureInfo.InvariantCulture));
                if (ValueOf(pair) >= index || await context.Consul.Kv.CasAsync(_key, value, pair?.ModifyIndex ?? 0, stop))
                {
                    _written = index;
                }
            }

            // After a restore, the index is lower than the one that was written.
            _written = Math.Min(_written, index);
        }
        catch (ConsulException exception)
        {
            context.Logger.LogDebug("{Key} was not written: {Problem}", _key, exception.Message);
        }
    }

    // A value above the key's own index was imported from another Consul, and says nothing about this one.
    private static ulong ValueOf(KvPair? pair) =>
        pair is not null && ulong.TryParse(pair.Value, CultureInfo.InvariantCulture, out var value) && value <= pair.ModifyIndex ? value : 0;

    private async Task<KvPair?> ReadAsync(CancellationToken stop) =>
        (await context.Consul.Kv.GetAsync(_key, new ConsulQuery(Consistent: true), stop)).Value;
}
