using System.Text.Json;
using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Store.Hosting;

/// <summary>
/// Records which node of a pair is active and which is the standby. A pair is a store that runs on two nodes. The record is stored in Consul, as JSON.
/// </summary>
internal sealed class ConsulPairBook(StoreConfig config) : IPairBook, IDisposable
{
    private readonly PairKey _key = new(config.Consul, config.Node.Name, TimeProvider.System);

    public async Task<PairRecord?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _key.ReadAsync(cancellationToken) is var (value, index)
                ? (JsonSerializer.Deserialize(value, PairJson.Default.PairRecord) ?? throw new JsonException("It is null.")) with { Version = index } : null;
        }
        catch (Exception error) when (error is ConsulException or JsonException)
        {
            throw new IOException(error.Message, error);
        }
    }

    public async Task<bool> TryWriteAsync(PairRecord record, CancellationToken cancellationToken)
    {
        try
        {
            return await _key.WriteAsync(
                JsonSerializer.SerializeToUtf8Bytes(record, PairJson.Default.PairRecord), record.Version, cancellationToken) is not null;
        }
        catch (ConsulException error)
        {
            throw new IOException(error.Message, error);
        }
    }

    public void Dispose() => _key.Dispose();
}
