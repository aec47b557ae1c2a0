using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

public sealed class NodeContract
{
    public static TheoryData<ConsulTarget> Targets => ConsulTargets.RestartableIn(Tier.Long);

    private static CancellationToken None => CancellationToken.None;

    [Theory, MemberData(nameof(Targets))]
    public async Task A_failed_agent_is_a_critical_check_and_a_leaving_one_removes_its_services(ConsulTarget target)
    {
        await using var agent = await ConsulTargets.StartAsync(target);
        using var judge = new ConsulClient(agent.Options, null, TimeProvider.System);
        using (var node = new ConsulClient(agent.NodeOptions, null, TimeProvider.System))
        {
            await node.Agent.RegisterServiceAsync(RunningCluster.Store("store-1"), None);
        }

        await SeeAsync(judge, checks => checks is { Count: 2 } && checks.All(c => c.Status == "passing"));
        await agent.FailNodeAsync();
        var failed = await SeeAsync(judge, checks => checks!.Any(c => c.Status != "passing"));
        Assert.Equal(
            [("serfHealth", "critical"), ("service:store-1", "passing")],
            failed!.OrderBy(c => c.CheckId, StringComparer.Ordinal).Select(c => (c.CheckId, c.Status)));

        await agent.ReturnNodeAsync();
        await SeeAsync(judge, checks => checks is { Count: 2 } && checks.Any(c => c is { CheckId: "serfHealth", Status: "passing" }));
        await agent.LeaveNodeAsync();
        await SeeAsync(judge, checks => checks is null);
        await agent.ReturnNodeAsync();
        await SeeAsync(judge, checks => checks is { Count: 2 });
    }

    private static async Task<IReadOnlyList<HealthCheck>?> SeeAsync(ConsulClient consul, Func<IReadOnlyList<HealthCheck>?, bool> wanted)
    {
        ulong index = 0;
        for (var reads = 0; reads < 30; reads++)
        {
            var answer = await consul.Health.ServiceAsync("mail-store", new ConsulQuery(index, TimeSpan.FromSeconds(5)), None);
            var checks = answer.Value.SingleOrDefault()?.Checks;
            if (wanted(checks))
            {
                return checks;
            }

            index = answer.Index;
        }

        Assert.Fail("the node never came into the state that was waited for");
        return null;
    }
}
