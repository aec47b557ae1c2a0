using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

public sealed class AclContract(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    public static TheoryData<ConsulTarget> Targets => ConsulTargets.All;

    private static CancellationToken None => CancellationToken.None;

    [Theory, MemberData(nameof(Targets))]
    public async Task A_denied_key_is_an_error_and_a_list_leaves_denied_keys_out(ConsulTarget target)
    {
        var prefix = ConsulTargets.NewPrefix();
        using var root = targets.Client(target);
        foreach (var key in new[] { "open/a@x", "open/secret/b@x", "closed/c@x" })
        {
            await root.Kv.PutAsync(prefix + key, "v"u8.ToArray(), None);
        }

        using var reader = await targets.ClientAsync(target, $$"""
            key_prefix "{{prefix}}open/" { policy = "read" }
            key_prefix "{{prefix}}open/secret/" { policy = "deny" }
            """);
        Assert.Equal([prefix + "open/a@x"], (await reader.Kv.ListAsync(prefix, default, None)).Value.Select(p => p.Key));
        Assert.Equal([prefix + "open/a@x"], (await reader.Kv.KeysAsync(prefix, default, None)).Value);
        Assert.False((await reader.Kv.ListAsync(prefix + "closed/", default, None)).Found);
        Assert.True((await reader.Kv.GetAsync(prefix + "open/a@x", default, None)).Found);
        foreach (var key in new[] { "closed/c@x", "closed/c", "open/secret/b@x", "open/secret/none" })
        {
            await DeniedAsync(() => reader.Kv.GetAsync(prefix + key, default, None), prefix);
        }
    }

    [Fact, Trait(Testing.Tier.Name, Testing.Tier.Servers)]
    public async Task Without_agents_a_session_belongs_to_the_one_node_that_the_policy_names()
    {
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs Consul: run tests/install");
        var policy = Consul.Setup.ConsulPolicy.OfProxy(new() { SessionNode = "mailproxy" });
        var options = await targets.OptionsAsync(ConsulTarget.Started, policy.Text);
        using var ofAgent = new ConsulClient(options, null, TimeProvider.System);
        using var own = new ConsulClient(new() { Address = options.Address, Token = options.Token, SessionNode = "mailproxy" }, null, TimeProvider.System);

        var id = await own.Session.CreateAsync(new() { Ttl = "60s" }, None);

        using var answer = await targets.SendRawAsync(ConsulTarget.Started, HttpMethod.Get, $"/v1/session/info/{id}");
        var info = await answer.Content.ReadAsStringAsync(None);
        Assert.Contains("\"Node\":\"mailproxy\"", info, StringComparison.Ordinal);
        Assert.DoesNotContain("serfHealth", info, StringComparison.Ordinal);
        Assert.True(await own.Session.RenewAsync(id, None));
        Assert.Equal(ConsulFault.Denied, (await Assert.ThrowsAsync<ConsulException>(() => ofAgent.Session.CreateAsync(new(), None))).Fault);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_read_only_token_cannot_write_or_delete(ConsulTarget target)
    {
        var prefix = ConsulTargets.NewPrefix();
        using var root = targets.Client(target);
        await root.Kv.PutAsync(prefix + "k", "v"u8.ToArray(), None);
        await root.Kv.PutAsync(prefix + "k@x", "v"u8.ToArray(), None);
        using var reader = await targets.ClientAsync(target, $$"""key_prefix "{{prefix}}" { policy = "read" }""");
        foreach (var key in new[] { "k", "k@x" })
        {
            await DeniedAsync(() => reader.Kv.PutAsync(prefix + key, "w"u8.ToArray(), None), prefix);
            await DeniedAsync(() => reader.Kv.CasAsync(prefix + key, "w"u8.ToArray(), 0, None), prefix);
            await DeniedAsync(() => reader.Kv.DeleteAsync(prefix + key, None), prefix);
        }

        await DeniedAsync(() => reader.Kv.DeleteTreeAsync(prefix, None), prefix);
        Assert.Equal(2, (await root.Kv.ListAsync(prefix, default, None)).Value.Count);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_transaction_with_one_denied_operation_is_refused_whole(ConsulTarget target)
    {
        var prefix = ConsulTargets.NewPrefix();
        using var root = targets.Client(target);
        using var writer = await targets.ClientAsync(target, $$"""
            key_prefix "{{prefix}}" { policy = "read" }
            key_prefix "{{prefix}}mine/" { policy = "write" }
            """);
        TxnKvOperation Set(string key) => new() { Verb = "set", Key = prefix + key, Value = "v"u8.ToArray() };
        await DeniedAsync(() => writer.Txn.ApplyAsync([Set("mine/a"), Set("other/b")], None), prefix + "other/");
        Assert.Empty((await root.Kv.ListAsync(prefix, default, None)).Value);
        Assert.Null((await writer.Txn.ApplyAsync([Set("mine/a")], None)).Errors);

        // A tree can be deleted only if the token may delete every key in it.
        await root.Kv.PutAsync(prefix + "other/b", "v"u8.ToArray(), None);
        await DeniedAsync(() => writer.Kv.DeleteTreeAsync(prefix, None), prefix);
        await writer.Kv.DeleteTreeAsync(prefix + "mine/", None);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task Services_and_sessions_have_rules_of_their_own(ConsulTarget target)
    {
        var name = "contract-" + Guid.NewGuid().ToString("N");
        var service = RunningCluster.Store(name) with { Name = name };
        using var root = targets.Client(target);
        using var store = await targets.ClientAsync(target, $$"""service "{{name}}" { policy = "write" }""");
        using var reader = await targets.ClientAsync(target, $$"""service "{{name}}" { policy = "read" }""");
        await store.Agent.RegisterServiceAsync(service, None);
        await store.Agent.UpdateCheckAsync("service:" + name, new CheckUpdate("passing", ""), None);
        await DeniedAsync(() => reader.Agent.RegisterServiceAsync(service, None), "service");
        await DeniedAsync(() => reader.Agent.UpdateCheckAsync("service:" + name, new CheckUpdate("critical", ""), None), "service");
        await DeniedAsync(() => reader.Agent.DeregisterServiceAsync(name, None), "service");
        await DeniedAsync(() => reader.Session.CreateAsync(new SessionDefinition(), None), "session");

        // To see an instance, a token also needs the right to read its node. Without this right, Consul shows no instance.
        Assert.Empty((await reader.Health.ServiceAsync(name, default, None)).Value);
        using var seer = await targets.ClientAsync(target, $$"""
            service "{{name}}" { policy = "read" }
            node_prefix "" { policy = "read" }
            """);
        Assert.NotNull(await seer.Agent.ServiceAsync(name, None));
        await store.Agent.DeregisterServiceAsync(name, None);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task An_unknown_token_is_refused(ConsulTarget target)
    {
        using var known = await targets.ClientAsync(target, "");
        using var unknown = new Consul.Client.ConsulClient(
            new ConsulOptions { Address = targets.Options(target).Address, Token = Guid.NewGuid().ToString() }, null, TimeProvider.System);
        var error = await Assert.ThrowsAsync<ConsulException>(() => unknown.Kv.ListAsync("mailproxy/", default, None));
        Assert.Equal(ConsulFault.Denied, error.Fault);
        Assert.Contains("ACL not found", error.Message, StringComparison.Ordinal);
    }

    private static async Task DeniedAsync(Func<Task> ask, string named)
    {
        var error = await Assert.ThrowsAsync<ConsulException>(ask);
        Assert.Equal(ConsulFault.Denied, error.Fault);
        Assert.Contains("Permission denied", error.Message, StringComparison.Ordinal);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
    }
}
