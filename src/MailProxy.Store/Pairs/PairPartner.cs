namespace MailProxy.Store.Pairs;

/// <summary>
/// This node's identity in a pair, and its access to the pair's record (<see cref="IPairBook"/>). The node's name has a random part, which is kept in the data
/// folder. So a node with a new disk gets a new name, and is not mistaken for the node that had the mail. The name also contains the node's address, so a copy
/// of the folder on another machine counts as another node.
/// </summary>
internal sealed class PairPartner
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly StoreFolders _folders;
    private readonly IPairBook _book;
    private readonly ILogger _logger;
    private readonly string _id;
    private string? _problem;

    /// <exception cref="IOException">The data folder cannot be used.</exception>
    public PairPartner(StoreFolders folders, PairRole role, PairNetwork network, IPairBook book, ILogger logger)
    {
        (_folders, Network, _book, _logger) = (folders, network, book, logger);
        folders.Create();
        if (File.Exists(PairFile) && File.ReadAllText(PairFile).Split() is [var id, var last, ..])
        {
            (_id, HasServedLast) = (id, last == "serving");
            return;
        }

        _id = RandomNumberGenerator.GetHexString(8, lowercase: true);
        Remember(role == PairRole.First);
    }

    public PairNetwork Network { get; }

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Network.Host}:{Network.Port}/{_id}");

    /// <summary>True if this node's most recent role was serving node, not standby. Only such a node may begin to serve when the pair has no record.</summary>
    public bool HasServedLast { get; private set; }

    private string PairFile => Path.Combine(_folders.Data, "pair");

    public void Remember(bool isServing)
    {
        _folders.Files.Replace(PairFile, Encoding.ASCII.GetBytes($"{_id} {(isServing ? "serving" : "standby")}\n"), durable: true);
        HasServedLast = isServing;
    }

    /// <summary>Returns a record with the next term number, in which this node serves without a standby.</summary>
    public PairRecord AsServing(PairRecord? before) =>
        new((before?.Term ?? 0) + 1, Name, Network.Host, Network.Port, null) { Change = before?.Change ?? 0, Version = before?.Version ?? 0 };

    /// <summary>Reads the pair's record, and retries until the read succeeds.</summary>
    public async Task<PairRecord?> ReadAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var record = await _book.ReadAsync(stop);
                _problem = null;
                return record;
            }
            catch (IOException error)
            {
                await WaitAfterAsync(error, stop);
            }
        }
    }

    /// <summary>
    /// Writes the pair's record. Returns false if the record has changed in the meantime, or if the outcome is unknown. The caller must then read it again.
    /// </summary>
    public async Task<bool> TryWriteAsync(PairRecord record, CancellationToken stop)
    {
        try
        {
            return await _book.TryWriteAsync(record with { Change = record.Change + 1 }, stop);
        }
        catch (IOException error)
        {
            await WaitAfterAsync(error, stop);
            return false;
        }
    }

    private Task WaitAfterAsync(IOException error, CancellationToken stop)
    {
        if (_problem != error.Message)
        {
            _logger.LogWarning("The record of this store's pair cannot be used: {Problem}; trying again", _problem = error.Message);
        }

        return Task.Delay(Pause, stop);
    }
}
