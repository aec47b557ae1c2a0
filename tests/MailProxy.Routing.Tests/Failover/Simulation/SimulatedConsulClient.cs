using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;

namespace MailProxy.Routing.Tests.Failover.Simulation;

/// <summary>One proxy's way to a <see cref="SimulatedConsul"/>. It has only the requests that a failover needs.</summary>
internal sealed class SimulatedConsulClient(SimulatedConsul consul, SimulatedProcess process, Func<bool> isCutOff)
    : IConsulClient, IConsulKv, IConsulTxn, IConsulHealth
{
    public string Address => "simulated";

    public IConsulKv Kv => this;

    public IConsulHealth Health => this;

    public IConsulTxn Txn => this;

    public AgentEndpoint Agent => throw new NotSupportedException();

    public SessionEndpoint Session => throw new NotSupportedException();

    public StatusEndpoint Status => throw new NotSupportedException();

    public AclEndpoint Acl => throw new NotSupportedException();

    public CatalogEndpoint Catalog => throw new NotSupportedException();

    public async Task<ConsulAnswer<KvPair?>> GetAsync(string key, ConsulQuery query, CancellationToken cancellationToken)
    {
        await TravelAsync();
        return new(consul.Get(key), consul.List(key).Index, consul.Get(key) is not null);
    }

    public async Task<ConsulAnswer<IReadOnlyList<KvPair>>> ListAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken)
    {
        await TravelAsync();
        if (query.Index > 0 && consul.List(prefix).Index == query.Index)
        {
            var changed = new TaskCompletionSource();
            consul.OnChange(prefix, () => process.Run(TimeSpan.Zero, () => changed.TrySetResult()));
            process.Run(query.Wait, () => changed.TrySetResult());
            await changed.Task;
            await TravelAsync();
        }

        var (pairs, index) = consul.List(prefix);
        return new(pairs, index, pairs.Count > 0);
    }

    public async Task<ConsulAnswer<IReadOnlyList<string>>> KeysAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken)
    {
        var answer = await ListAsync(prefix, query, cancellationToken);
        return new([.. answer.Value.Select(pair => pair.Key)], answer.Index, answer.Found);
    }

    public async Task PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        await TravelAsync();
        consul.Put(key, value.ToArray());
    }

    public async Task<bool> CasAsync(string key, ReadOnlyMemory<byte> value, ulong modifyIndex, CancellationToken cancellationToken) =>
        (await ApplyAsync([new() { Verb = "cas", Key = key, Value = value.ToArray(), Index = modifyIndex }], cancellationToken)).Errors is null;

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        await TravelAsync();
        consul.Delete(key);
    }

    public async Task<bool> DeleteCasAsync(string key, ulong modifyIndex, CancellationToken cancellationToken)
    {
        await TravelAsync();
        var isSame = consul.Get(key)?.ModifyIndex == modifyIndex;
        if (isSame)
        {
            consul.Delete(key);
        }

        return isSame;
    }

    public async Task<TxnAnswer> ApplyAsync(IReadOnlyList<TxnKvOperation> operations, CancellationToken cancellationToken)
    {
        await TravelAsync();
        if (operations is not [{ Verb: "cas" } write])
        {
            throw new NotSupportedException();
        }

        return (consul.Get(write.Key)?.ModifyIndex ?? 0) == write.Index
            ? new() { Results = [new(consul.Put(write.Key, write.Value))] }
            : new() { Errors = [new(0, "index is stale")] };
    }

    public async Task<ConsulAnswer<IReadOnlyList<ServiceHealth>>> ServiceAsync(string name, ConsulQuery query, CancellationToken cancellationToken)
    {
        await TravelAsync();
        return new([], 1);
    }

    public Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadPartAsync(string folder, string beginning, PartRead what, ConsulQuery query, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<ConsulAnswer<bool>> LookAtFolderAsync(string prefix, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<bool> AcquireAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<bool> ReleaseAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task DeleteTreeAsync(string prefix, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<IReadOnlyList<HealthCheck>> NodeAsync(string node, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task RestartQueriesAsync() => Task.CompletedTask;

    public void Dispose()
    {
    }

    private async Task TravelAsync()
    {
        await process.Delay(isCutOff() ? 2 : 0.002);
        if (isCutOff())
        {
            throw new ConsulException(ConsulFault.Unreachable, "Consul does not answer");
        }
    }
}
