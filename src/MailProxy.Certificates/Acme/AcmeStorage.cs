using System.Security.Cryptography;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Failover.Coordination;

namespace MailProxy.Certificates.Acme;

/// <summary>
/// Stores the <see cref="AcmeState"/> in encrypted form: in Consul for all proxies, and as a copy in a local file. Without Consul, only the file is used.
/// </summary>
internal sealed class AcmeStorage : IDisposable
{
    private readonly IConsulClient? _consul;
    private readonly string _key;
    private readonly string _file;
    private readonly AcmeSeal _seal;

    public AcmeStorage(AcmeNode node, IReadOnlyList<string> names, TimeProvider time)
    {
        var id = IdOf(node.Acme, names);
        _seal = new(node.Acme);
        (_key, _file) = ($"{node.Consul?.Prefix}/acme/{id}", Path.Combine(node.Acme.Folder, id));
        _consul = node.Consul is null ? null : ConsulClients.Create(node.Consul, time);
    }

    /// <summary>Proxies that differ in the CA, the key type or the host names get different ids, and so never overwrite each other's certificate.</summary>
    public static string IdOf(AcmeOptions options, IEnumerable<string> names)
    {
        var wanted = Encoding.UTF8.GetBytes(string.Join('\n', [options.Server, options.KeyType, .. names.Order(StringComparer.Ordinal)]));
        return Convert.ToHexStringLower(SHA256.HashData(wanted).AsSpan(0, 8));
    }

    public static AcmeException Unopened(string key) => new($"Acme:KeyFile does not open {key} in Consul. All proxies need the same file.");

    /// <summary>Returns the local copy of the state. A copy that is missing or cannot be read counts as an empty state.</summary>
    public AcmeState ReadCopy() => Read(_file);

    /// <summary>
    /// Returns the copy with the newest certificate in the folder, or null if there is none. The copy may be for other host names or from another CA.
    /// </summary>
    public AcmeState? ReadLatestCopy() => System.IO.Directory.Exists(Path.GetDirectoryName(_file))
        ? System.IO.Directory.GetFiles(Path.GetDirectoryName(_file)!).Select(Read).MaxBy(state => state.Received ?? state.Load()?.Certificate.NotBefore)
        : null;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void WriteCopy(AcmeState state) => ReplacedFile.Write(_file, file => file.Write(_seal.Seal(state)));

    /// <summary>
    /// Returns the state and its ModifyIndex in Consul. If Consul has no state, for example after data loss, returns the local copy and the index 0.
    /// </summary>
    public async Task<(AcmeState State, ulong Index)> ReadAsync(CancellationToken stop) =>
        _consul is not null && (await _consul.Kv.GetAsync(_key, new ConsulQuery(Consistent: true), stop)).Value is { } stored
            ? (_seal.Open<AcmeState>(stored.Value) ?? throw Unopened(_key), stored.ModifyIndex)
            : (ReadCopy(), 0);

    /// <summary>Writes the state with check-and-set. Returns the new index, or null if another proxy has changed the state since it was read.</summary>
    public async Task<ulong?> WriteAsync(AcmeState state, ulong index, CancellationToken stop)
    {
        if (_consul is not null)
        {
            return await KvCas.WriteAsync(_consul, _key, _seal.Seal(state), index, stop);
        }

        WriteCopy(state);
        return 0;
    }

    public void Dispose() => _consul?.Dispose();

    private AcmeState Read(string file)
    {
        try
        {
            return _seal.Open<AcmeState>(File.ReadAllBytes(file)) ?? new AcmeState();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new AcmeState();
        }
    }
}
