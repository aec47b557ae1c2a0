using MailProxy.Dev.Agent;
using MailProxy.Routing.Consul;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>The embedded agent. Its only node acts as both the server and the client agent.</summary>
internal sealed class EmbeddedContractAgent : IContractAgent
{
    private const string Token = "embedded-management";

    private readonly EmbeddedConsulAgent _agent;

    private EmbeddedContractAgent(EmbeddedConsulAgent agent) => _agent = agent;

    public ConsulOptions Options => new() { Address = _agent.Address, Token = Token };

    public ConsulOptions NodeOptions => Options;

    public static async Task<EmbeddedContractAgent> StartAsync() => new(await EmbeddedConsulAgent.StartAsync(
        new EmbeddedAgentOptions { Port = 0, ManagementToken = Token }, new RecordingLogger(), TimeProvider.System, CancellationToken.None));

    public Task FailNodeAsync()
    {
        _agent.FailNode();
        return Task.CompletedTask;
    }

    public Task LeaveNodeAsync()
    {
        _agent.LeaveNode();
        return Task.CompletedTask;
    }

    public Task ReturnNodeAsync()
    {
        _agent.ReturnNode();
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => _agent.DisposeAsync();
}
