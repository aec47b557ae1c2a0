namespace MailProxy.Store.Pairs;

/// <summary>
/// Keeps the record that says which node of a pair serves. The serving node answers no client before the listed standby has the change, and only the listed
/// standby may take over. Each write names the version that was read, so if both nodes try to go on alone, only one succeeds.
/// </summary>
public interface IPairBook
{
    /// <summary>Reads the newest record, never an old one. Returns null if there is none.</summary>
    /// <exception cref="IOException">There is no answer.</exception>
    Task<PairRecord?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Writes a record if the one in the book still has its <see cref="PairRecord.Version"/>. Version 0 means that there is none.</summary>
    /// <exception cref="IOException">There is no answer. The record may be written, now or later.</exception>
    Task<bool> TryWriteAsync(PairRecord record, CancellationToken cancellationToken);
}

/// <param name="Term">Grows each time a node begins to serve.</param>
/// <param name="Serving">The name of the node that serves.</param>
/// <param name="Host">The host to which the standby connects.</param>
/// <param name="Standby">The name of the node that has every acknowledged change, or null if none has.</param>
public sealed record PairRecord(ulong Term, string Serving, string Host, int Port, string? Standby)
{
    /// <summary>Makes each written record differ from all earlier ones.</summary>
    public ulong Change { get; init; }

    [JsonIgnore]
    public ulong Version { get; init; }
}
