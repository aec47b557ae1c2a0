using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests;

public sealed class ProxyLocksTests
{
    private const string User = "alice@example.org";

    [Fact]
    public async Task An_unlock_that_consul_lacks_is_a_problem_until_consul_has_it()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await using var proxy = new RoutingService(cluster.Options, cluster.Log, TimeProvider.System);
        proxy.TakePart(new MoveParticipation("proxy-1", "1"), new ScriptedPresence());
        proxy.Start();
        await cluster.PutAsync($"mailproxy/locks/{User}", "stolen");
        await Eventually.TrueAsync(() => proxy.Router.Locks.ContainsKey(User));

        proxy.Locks.Overrule(User);
        Assert.False(proxy.Router.Locks.ContainsKey(User));
        Assert.Contains(proxy.Problems, problem => problem.Contains(User, StringComparison.Ordinal));

        await cluster.Consul.Kv.DeleteAsync($"mailproxy/locks/{User}", CancellationToken.None);
        await Eventually.TrueAsync(() => proxy.Locks.Direct.Count == 0);
    }
}
