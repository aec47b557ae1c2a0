using MailProxy.Dev.Agent;
using MailProxy.Dev.Agent.State;
using MailProxy.Moves.Ledger;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;

namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>The embedded Consul, with a proxy that confirms each hold at once. Keys are given without their prefix.</summary>
internal sealed class MemoryConsul(EmbeddedConsulAgent agent, TimeProvider time) : HttpMessageHandler
{
    private const string Prefix = "mailproxy/";

    private string _proxySession = "";

    public async Task RegisterAsync(IEnumerable<MemoryStore> stores)
    {
        var options = new ConsulOptions { Address = agent.Address, Network = this };
        using var client = ConsulClients.Create(options, time);
        _proxySession = await client.Session.CreateAsync(new() { Name = "proxy" }, default);
        var report = $$"""{"applied":{{long.MaxValue}},"slots":{{long.MaxValue}},"admin":"{{agent.Address}}"}""";
        await client.Kv.AcquireAsync($"{Prefix}proxies/proxy", Encoding.UTF8.GetBytes(report), _proxySession, default);
        foreach (var store in stores)
        {
            await client.Agent.RegisterServiceAsync(
                new() { Id = store.Id, Name = options.StoreServiceName, Address = store.Address, Meta = store.Meta }, default);
        }
    }

    public IReadOnlyDictionary<string, string> Read(string folder) => agent.State.Current.Kv.List($"{Prefix}{folder}/").Entries
        .ToDictionary(pair => pair.Key[Prefix.Length..], pair => Encoding.UTF8.GetString(pair.Value ?? []));

    public void Write(string key, string? value) => Change(state => value is null
        ? KvWrites.Delete(state, Prefix + key)
        : KvWrites.Set(state, new() { Key = Prefix + key, Value = Encoding.UTF8.GetBytes(value) }).Next);

    public void EndLocks()
    {
        foreach (var session in agent.State.Current.Sessions.Remove(_proxySession).Values)
        {
            Change(state => SessionWrites.End(state, session, time.GetUtcNow()));
        }
    }

    /// <summary>Returns what puts keys and sessions back. As in Consul, the keys get their old indexes, and new ones stay higher.</summary>
    public Action Save()
    {
        var saved = agent.State.Current;
        return () => Change(state => state with
        {
            Kv = saved.Kv,
            Sessions = saved.Sessions,
            Touched = [.. state.Kv.Entries.Keys.Union(saved.Kv.Entries.Keys).Select(key => new Topic(TopicKind.Key, key))],
        });
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var line = new HttpMessageInvoker(new ConsulLine(agent));
        var response = await line.SendAsync(request, cancellationToken);
        if (request.Method != HttpMethod.Get)
        {
            ConfirmHolds();
        }

        return response;
    }

    private void ConfirmHolds()
    {
        foreach (var pair in agent.State.Current.Kv.List($"{Prefix}moves/").Entries)
        {
            if (pair.Key.Split('/') is [_, _, var id] && MoveText.TryRead(id, pair.Value, out var move, out _) && move.Step == MoveStep.Confirming)
            {
                Write($"moves/{id}/acks/proxy", "{}");
            }
        }
    }

    private void Change(Func<ClusterState, ClusterState> change) => agent.State.Change(state => (change(state), true));
}
