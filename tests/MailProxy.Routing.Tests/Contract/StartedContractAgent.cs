using MailProxy.Routing.Consul;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>Runs a Consul server and a Consul client agent.</summary>
internal sealed class StartedContractAgent : IContractAgent
{
    private readonly ConsulProcess _server;
    private ConsulProcess? _client;

    private StartedContractAgent(ConsulProcess server) => _server = server;

    public ConsulOptions Options => _server.Options;

    public ConsulOptions NodeOptions => _client!.Options;

    public static async Task<StartedContractAgent> StartAsync(bool withClient)
    {
        var token = Guid.NewGuid().ToString();
        var agent = new StartedContractAgent(new ConsulProcess(token, null));
        try
        {
            await agent._server.StartAsync();
            if (withClient)
            {
                agent._client = new ConsulProcess(token, agent._server.Serf);
                await agent._client.StartAsync();
            }
        }
        catch
        {
            await agent.DisposeAsync();
            throw;
        }

        return agent;
    }

    public Task FailNodeAsync() => _client!.KillAsync();

    public Task LeaveNodeAsync() => _client!.LeaveAsync();

    public Task ReturnNodeAsync() => _client!.StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_client is not null)
        {
            await _client.DisposeAsync();
        }

        await _server.DisposeAsync();
    }
}
