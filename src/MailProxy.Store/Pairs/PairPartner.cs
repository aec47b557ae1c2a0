using MailProxy.Store.Engine.Copies;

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
    private readonly Lock _saving = new();
    private string? _problem;

    /// <exception cref="IOException">The data folder cannot be used.</exception>
    public PairPartner(StoreFolders folders, PairRole role, PairNetwork network, IPairBook book, ILogger logger)
    {
        (_folders, Network, _book, _logger) = (folders, network, book, logger);
        folders.Create();
        if (File.Exists(PairFile) && File.ReadAllText(PairFile).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is [var id, var last, .. var rest])
        {
            (_id, HasServedLast, Other) = (id, last == "serving", rest.ElementAtOrDefault(1));
            SeenChange = ulong.TryParse(rest.FirstOrDefault(), CultureInfo.InvariantCulture, out var change) ? change : 0;
            return;
        }

        _id = RandomNumberGenerator.GetHexString(8, lowercase: true);
        HasServedLast = role == PairRole.First;
        Save();
    }

    public PairNetwork Network { get; }

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Network.Host}:{Network.Port}/{_id}");

    /// <summary>True if this node's most recent role was serving node, not standby. Only such a node may begin a pair.</summary>
    public bool HasServedLast { get; private set; }

    /// <summary>The name of the other node when this node last met it, or null if it never has.</summary>
    public string? Other { get; private set; }

    /// <summary>The highest <see cref="PairRecord.Change"/> that this node knows of.</summary>
    public ulong SeenChange { get; private set; }

    private string PairFile => Path.Combine(_folders.Data, "pair");

    /// <summary>Returns the address in a node's name, or null if it has none.</summary>
    public static (string Host, int Port)? AddressOf(string? name) => name?.Split('/')[0] is { } address && address.LastIndexOf(':') is > 0 and var colon
        && ushort.TryParse(address[(colon + 1)..], CultureInfo.InvariantCulture, out var port) ? (address[..colon], port) : null;

    public void Remember(bool isServing) => Change(HasServedLast != isServing, () => HasServedLast = isServing);

    public void Meet(string other) => Change(other != Other && !other.Any(char.IsWhiteSpace), () => Other = other);

    /// <summary>Notes a record that is known to be the current one, even if this node has seen later ones.</summary>
    public void Accept(PairRecord record) => Change(record.Change != SeenChange, () => SeenChange = record.Change);

    /// <summary>Returns the record that replaces another one, in which this node serves without a standby.</summary>
    public PairRecord AsServing(PairRecord? before, ulong term, History history) => new(term, Name, Network.Host, Network.Port, null)
    {
        Change = Math.Max(before?.Change ?? 0, SeenChange) + 1,
        TermId = history.Terms[^1].Id,
        Position = history.Position,
        Unmerged = before?.Unmerged?.Name == Name ? null : before?.Unmerged,
        Version = before?.Version ?? 0,
    };

    /// <summary>Reads the pair's record, and retries until the read succeeds.</summary>
    public async Task<PairRecord?> ReadAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var record = await _book.ReadAsync(stop);
                _problem = null;
                Change(record?.Change > SeenChange, () => SeenChange = record!.Change);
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
            var isWritten = await _book.TryWriteAsync(record, stop);
            Change(isWritten, () => SeenChange = record.Change);
            return isWritten;
        }
        catch (IOException error)
        {
            await WaitAfterAsync(error, stop);
            return false;
        }
    }

    private void Change(bool isNeeded, Action change)
    {
        if (!isNeeded)
        {
            return;
        }

        lock (_saving)
        {
            change();
            try
            {
                Save();
            }
            catch (IOException error)
            {
                // A full disk must not stop the node. With an old file, the histories still keep all mail.
                _logger.LogWarning("{File} cannot be written: {Problem}", PairFile, error.Message);
            }
        }
    }

    private void Save() => _folders.Files.Replace(
        PairFile, Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{_id} {(HasServedLast ? "serving" : "standby")} {SeenChange} {Other}\n")), durable: true);

    private Task WaitAfterAsync(IOException error, CancellationToken stop)
    {
        if (_problem != error.Message)
        {
            _logger.LogWarning("The record of this store's pair cannot be used: {Problem}; trying again", _problem = error.Message);
        }

        return Task.Delay(Pause, stop);
    }
}
