using System.Collections.Concurrent;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Failover.Coordination;

namespace MailProxy.Certificates.Acme.Customers;

/// <summary>
/// The customers' certificates: a key for each in Consul, and a copy on the disk. Both are divided into parts, so that a renewal sends and writes only one
/// part. A certificate that Consul has lost is kept. One task at a time may change the store, and any thread may read it.
/// </summary>
internal sealed class CustomerStore : IDisposable
{
    private const int Parts = 64;
    private const int ReadAtOnce = 4;

    private readonly AcmeSeal _seal;
    private readonly IConsulClient? _consul;
    private readonly string _prefix;
    private readonly string _folder;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, StoredCustomer>[] _parts =
        [.. Enumerable.Range(0, Parts).Select(_ => new ConcurrentDictionary<string, StoredCustomer>())];
    private readonly ulong?[] _partIndexes = new ulong?[Parts];
    private readonly bool[] _isUnsaved = new bool[Parts];
    private volatile ILookup<string, StoredCustomer> _byName = null!;
    private ulong? _index;

    /// <summary>Reads the copy, and contacts no server.</summary>
    public CustomerStore(AcmeNode node, TimeProvider time)
    {
        var id = AcmeStorage.IdOf(node.Acme, []);
        (_seal, _time) = (new AcmeSeal(node.Acme), time);
        (_prefix, _folder) = ($"{node.Consul?.Prefix}/acme/customers-{id}/", Path.Combine(node.Acme.Folder, $"customers-{id}"));
        _consul = node.Consul is null ? null : ConsulClients.Create(node.Consul, time);
        Parallel.For(0, Parts, ReadCopy);
        IndexNames();
    }

    public IEnumerable<StoredCustomer> All => _parts.SelectMany(part => part).Select(entry => entry.Value);

    /// <summary>Why the copy on the disk is outdated; null if it is not.</summary>
    public string? SaveProblem { get; private set; }

    public StoredCustomer? Find(string customer) => _parts[PartOf(customer)].GetValueOrDefault(customer);

    /// <summary>Returns the valid certificate for a host name that lasts longest, or null.</summary>
    public StoredCustomer? FindValid(string name, DateTimeOffset now) =>
        _byName[name].Where(stored => stored.State.IsValidAt(now)).MaxBy(stored => stored.State.ValidUntil);

    /// <summary>Takes over what has changed in Consul. Call <see cref="Save"/> afterwards.</summary>
    /// <exception cref="AcmeException">A key is sealed with another secret.</exception>
    public async Task RefreshAsync(CancellationToken stop)
    {
        var index = _consul is null ? _index : IndexOf(await _consul.Kv.LookAtFolderAsync(_prefix, stop));
        if (index == _index)
        {
            return;
        }

        try
        {
            await Parallel.ForAsync(0, Parts, new ParallelOptions { MaxDegreeOfParallelism = ReadAtOnce, CancellationToken = stop }, RefreshAsync);
            _index = index;
        }
        finally
        {
            IndexNames();
        }
    }

    /// <summary>Serves and saves a state, before Consul has it. That write may fail, and ordering again would count against the CA's rate limit.</summary>
    public void Keep(CustomerState state)
    {
        var part = PartOf(state.Customer);
        var index = Find(state.Customer)?.Index ?? 0;
        _parts[part][state.Customer] = Find(state.Customer)?.Then(state, index, _consul is null) ?? new(state, index, _consul is null);
        _isUnsaved[part] = true;
        IndexNames();
        Save();
    }

    /// <summary>Writes all that Consul lacks.</summary>
    public async Task ShareAsync(CancellationToken stop)
    {
        foreach (var stored in All.Where(stored => !stored.IsShared).ToList())
        {
            var (state, part) = (stored.State, PartOf(stored.State.Customer));
            if (await KvCas.WriteAsync(_consul!, KeyOf(state.Customer), _seal.Seal(state), stored.Index, stop) is { } written)
            {
                _parts[part][state.Customer] = stored.Then(state, written, isNextShared: true);
            }
            else
            {
                (_index, _partIndexes[part]) = (null, null);
            }
        }
    }

    public async Task RemoveAsync(StoredCustomer stored, CancellationToken stop)
    {
        var customer = stored.State.Customer;
        if (_consul is null || stored.Index == 0 || await _consul.Kv.DeleteCasAsync(KeyOf(customer), stored.Index, stop))
        {
            _parts[PartOf(customer)].TryRemove(customer, out _);
            _isUnsaved[PartOf(customer)] = true;
        }
    }

    /// <summary>Writes the changed parts of the copy. A folder that cannot be written must not keep the proxy from serving what Consul has.</summary>
    public void Save()
    {
        try
        {
            foreach (var part in Enumerable.Range(0, Parts).Where(part => _isUnsaved[part]))
            {
                ReplacedFile.Write(FileOf(part), file => file.Write(_seal.Seal(_parts[part].Values.Select(stored => stored.State))));
                (_isUnsaved[part], SaveProblem) = (false, null);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            SaveProblem = $"the customers' certificates cannot be saved in Acme:Folder: {exception.Message}";
        }
    }

    public void Dispose() => _consul?.Dispose();

    private static int PartOf(string customer) => (int)(CustomerState.HashOf(customer) % Parts);

    // Consul gives an empty folder the index of any other key.
    private static ulong IndexOf(ConsulAnswer<bool> folder) => folder.Value ? folder.Index : 0;

    private string FolderOf(int part) => $"{_prefix}{part:x2}/";

    private string KeyOf(string customer) => $"{FolderOf(PartOf(customer))}{customer}";

    private string FileOf(int part) => Path.Combine(_folder, $"{part:x2}");

    private async ValueTask RefreshAsync(int part, CancellationToken stop)
    {
        var index = IndexOf(await _consul!.Kv.LookAtFolderAsync(FolderOf(part), stop));
        if (index == _partIndexes[part])
        {
            return;
        }

        var pairs = index == 0 ? [] : (await _consul.Kv.ListAsync(FolderOf(part), new ConsulQuery(Consistent: true), stop)).Value;
        var own = _parts[part];
        var missing = own.Keys.ToHashSet();
        foreach (var pair in pairs)
        {
            var state = _seal.Open<CustomerState>(pair.Value) ?? throw AcmeStorage.Unopened(pair.Key);
            var before = own.GetValueOrDefault(state.Customer);
            var isOlder = state.Received < before?.State.Received;
            own[state.Customer] = before?.Then(isOlder ? before.State : state, pair.ModifyIndex, !isOlder) ?? new(state, pair.ModifyIndex, isShared: true);
            _isUnsaved[part] |= before is null || state.Received > before.State.Received;
            missing.Remove(state.Customer);
        }

        foreach (var customer in missing)
        {
            if (own[customer] is var lost && lost.State.IsValidAt(_time.GetUtcNow()))
            {
                own[customer] = lost.Then(lost.State, 0, isNextShared: false);
            }
            else
            {
                _isUnsaved[part] |= own.TryRemove(customer, out _);
            }
        }

        _partIndexes[part] = index;
    }

    private void IndexNames() => _byName = All.SelectMany(stored => stored.State.Names, (stored, name) => (Name: name, Stored: stored))
        .ToLookup(entry => entry.Name, entry => entry.Stored, StringComparer.OrdinalIgnoreCase);

    // A copy that is missing or cannot be read counts as empty.
    private void ReadCopy(int part)
    {
        try
        {
            foreach (var state in File.Exists(FileOf(part)) ? _seal.Open<List<CustomerState>>(File.ReadAllBytes(FileOf(part))) ?? [] : [])
            {
                _parts[part][state.Customer] = new(state, 0, isShared: true);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            SaveProblem = $"the copy of the customers' certificates cannot be read: {exception.Message}";
        }
    }
}
