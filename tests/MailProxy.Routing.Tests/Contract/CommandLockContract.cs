using System.Net.Http.Json;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>Needs a real Consul, because the embedded agent has no gossip that could fail.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class CommandLockContract(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_command_keeps_and_gets_locks_while_gossip_calls_its_node_failed()
    {
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs Consul: run tests/install");
        using var consul = targets.Client(ConsulTarget.Started);
        await using var move = await ConsulLease.OfCommandAsync(consul, "move", TimeProvider.System, None);
        await using var purge = await ConsulLease.OfLockAsync(consul, "purge", TimeProvider.System, None);
        var ordinary = await consul.Session.CreateAsync(new SessionDefinition(), None);

        await MarkFailedAsync((await consul.Session.InfoAsync(ordinary, None))!.Node);

        Assert.False(await consul.Session.RenewAsync(ordinary, None));
        Assert.True(await consul.Session.RenewAsync(move.Id, None));
        Assert.True(await consul.Session.RenewAsync(purge.Id, None));
        await using var next = await ConsulLease.OfCommandAsync(consul, "resume", TimeProvider.System, None);
        Assert.True(await consul.Kv.AcquireAsync(ConsulTargets.NewPrefix() + "lock", default, next.Id, None));
    }

    // Writes what Consul's leader writes when gossip reports a failure.
    private async Task MarkFailedAsync(string node)
    {
        var check = new { Node = node, CheckID = "serfHealth", Name = "Serf Health Status", Status = "critical" };
        using var body = JsonContent.Create(new { Node = node, SkipNodeUpdate = true, Check = check });
        using var answer = await targets.SendRawAsync(ConsulTarget.Started, HttpMethod.Put, "/v1/catalog/register", body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(None));
    }
}
