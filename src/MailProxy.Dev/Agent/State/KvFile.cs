using System.Text.Json;

namespace MailProxy.Dev.Agent.State;

/// <summary>
/// Saves Consul's keys in a file, together with the services that are registered for nodes without a Consul agent. Each change writes a new file that replaces
/// the old one, so a crash cannot damage the file.
/// </summary>
internal sealed class KvFile(string path) : IDisposable
{
    private readonly SemaphoreSlim _writing = new(1, 1);
    private ulong _saved;

    /// <summary>Reads the file. If the file does not exist, the state is empty.</summary>
    /// <exception cref="IOException">The file cannot be read, or was not written by this agent.</exception>
    public ClusterState Load()
    {
        if (!File.Exists(path))
        {
            return new ClusterState();
        }

        try
        {
            var document = JsonSerializer.Deserialize(File.ReadAllBytes(path), AgentJson.Default.KvFileDocument) ?? throw new JsonException("null");
            if (document.Entries is null || document.Entries.Any(e => e?.Key is null))
            {
                throw new JsonException("no entries");
            }

            _saved = document.Index;
            var state = new ClusterState { Kv = KvTable.Restore(document.Entries, document.Index), Index = Math.Max(1, document.Index) };
            return (document.Services ?? []).Aggregate(state, ServiceWrites.RegisterElsewhere) with { Index = state.NextIndex, Touched = [] };
        }
        catch (JsonException e)
        {
            throw new IOException($"{path} is not a KV file of the embedded agent ({e.Message}): move it away to start without it", e);
        }
    }

    /// <summary>Waits until all changes up to the given Consul index are on disk. If a change arrives during a write, the next write saves it.</summary>
    public async Task SaveAsync(ulong index, Func<ClusterState> current, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            if (_saved >= index)
            {
                return;
            }

            var state = current();
            var document = new KvFileDocument(state.Kv.LastIndex, [.. state.Kv.Entries.Values]) { Services = [.. state.Catalog.Elsewhere.Values] };

            // An asynchronous write has no advantage here, because the client must wait for the end of the write anyway.
            ReplacedFile.Write(path, file => JsonSerializer.Serialize(file, document, AgentJson.Default.KvFileDocument));
            _saved = state.LastSaved;
        }
        finally
        {
            _writing.Release();
        }
    }

    public void Dispose() => _writing.Dispose();
}

internal sealed record KvFileDocument(ulong Index, IReadOnlyList<KvPair> Entries)
{
    /// <summary>Services on nodes without their own Consul agent; null in files of older versions.</summary>
    public IReadOnlyList<ServiceHealth>? Services { get; init; }
}
