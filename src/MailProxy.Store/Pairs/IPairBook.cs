namespace MailProxy.Store.Pairs;

/// <summary>
/// Stores the pair's record, which says which node serves and which node is its standby. The serving node acknowledges a change only after that standby has it
/// too. Only that standby may take over. Writes are compare-and-swap, so if both nodes try to continue alone, only one succeeds.
/// </summary>
public interface IPairBook
{
    /// <summary>Reads the current record, never a stale one. Returns null if there is no record.</summary>
    /// <exception cref="IOException">The service that stores the record did not answer.</exception>
    Task<PairRecord?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Replaces the stored record, but only if its <see cref="PairRecord.Version"/> equals the version in <paramref name="record"/>. With version 0, the write
    /// succeeds only if there is no record yet.
    /// </summary>
    /// <exception cref="IOException">The service that stores the record did not answer. The write may have succeeded, or may still succeed later.</exception>
    Task<bool> TryWriteAsync(PairRecord record, CancellationToken cancellationToken);
}
