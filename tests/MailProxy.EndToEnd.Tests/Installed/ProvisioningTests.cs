using System.Net;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>The contract of docs/provisioning.md, and what a scheduler may do.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ProvisioningTests
{
    [Fact]
    public async Task A_repeated_move_joins_the_running_one_and_succeeds_after_it()
    {
        await using var cluster = await StartAsync(users: 2);
        var (user, remapped) = (cluster.Users[0], cluster.Users[1]);
        await cluster.DeliverAsync(user, "before");
        await cluster.DeliverAsync(remapped, "before");
        var stuck = await StuckDelivery.BeginAsync(cluster, user);
        var first = cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/move?store=store-2");
        await stuck.HeldAsync();
        await using var second = cluster.StartAt(Second, "user", "move", user, "store-2");
        await second.SeeAsync("has begun already");
        await stuck.DisposeAsync();

        Assert.Equal((HttpStatusCode.OK, 1), ((await first).Status, (int)(await first).Body["messages"]!));
        Assert.True(await second.ExitAsync() == 0, second.Output);
        Assert.Contains("lives at store-2 now", second.Output, StringComparison.Ordinal);

        var (status, body) = await cluster.AskAsync(Second, HttpMethod.Post, $"/users/{user}/move?store=store-2");
        Assert.Equal((HttpStatusCode.OK, 0), (status, (int)body["messages"]!));

        await cluster.Consul.WriteAsync($"users/{remapped}", "store-2");
        await Eventually.TrueAsync(async () => await cluster.StoreOfAsync(remapped) == "store-2");
        (status, body) = await cluster.AskAsync(First, HttpMethod.Post, $"/users/{remapped}/move?store=store-2");
        Assert.True(status == HttpStatusCode.Conflict, body.ToJsonString());
        Assert.Contains("mailproxy locate", (string?)body["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silent_proxy_makes_a_lock_accepted_and_gives_a_kick_its_result_as_json()
    {
        await using var cluster = await StartAsync(users: 1);
        var user = cluster.Users[0];
        await cluster.Consul.WriteAsync("proxies/.known/gone", "{}");

        var (status, body) = await cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/lock?reason=unpaid");
        Assert.Equal(HttpStatusCode.Accepted, status);
        Assert.Contains("gone", body["unanswered"]!.ToJsonString(), StringComparison.Ordinal);

        (status, body) = await cluster.AskAsync(First, HttpMethod.Delete, $"/users/{user}/sessions");
        Assert.True(status == HttpStatusCode.Conflict, body.ToJsonString());
        Assert.Contains("gone", body["result"]!.AsObject().ToJsonString(), StringComparison.Ordinal);
        Assert.DoesNotContain("{", (string?)body["detail"], StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, (await cluster.AskAsync(First, HttpMethod.Delete, "/proxies/gone")).Status);
        Assert.Equal(HttpStatusCode.OK, (await cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/unlock")).Status);
    }

    [Fact]
    public async Task The_api_adds_a_store_only_if_its_certificate_vouches_for_it()
    {
        await using var cluster = await StartAsync(users: 1);
        var path = $"/stores/store-3/add?address=localhost&meta=imap={cluster.StorePorts[("store-2", 993)]}";

        var (status, body) = await cluster.AskAsync(First, HttpMethod.Post, $"{path},tls=none");
        Assert.True(status == HttpStatusCode.Conflict, body.ToJsonString());
        Assert.Contains("Nothing was registered", (string?)body["detail"], StringComparison.Ordinal);
        Assert.Equal(2, (await cluster.Consul.ListAsync("catalog/service/mail-store")).Length);

        (status, body) = await cluster.AskAsync(First, HttpMethod.Post, $"{path},tls=implicit");
        Assert.True(status == HttpStatusCode.OK, body.ToJsonString());
        Assert.Contains(await cluster.Consul.ListAsync("catalog/service/mail-store"), service => (string?)service["ServiceID"] == "store-3");
    }

    [Fact]
    public async Task A_scheduler_forgets_only_its_own_silent_proxies_that_it_does_not_list()
    {
        await using var cluster = await StartAsync(users: 1, change: (config, name) =>
        {
            if (name == Public)
            {
                config["Node"]!["Group"] = "ours";
            }
        });
        foreach (var (name, key) in new[] { ("gone", "ours"), ("listed", "ours"), ("foreign", "theirs"), ("by-hand", null) })
        {
            await cluster.Consul.WriteAsync($"proxies/.known/{name}", key is null ? "{}" : $$"""{"group":"{{key}}"}""");
        }

        await cluster.Consul.WriteAsync("proxies/.copies/gone", "1");
        await cluster.Consul.WriteAsync("members/gone", "{}");
        string[] ofGone = ["proxies/.known/gone", "proxies/.copies/gone", "members/gone"];
        string[] ofOthers = [$"proxies/.known/{Public}", "proxies/.known/listed", "proxies/.known/foreign", "proxies/.known/by-hand"];
        (string List, string Refusal)[] mistakes = [("true", "is empty"), ($"echo {Public}; false", "ended with 1"), ("echo other", "lacks every proxy")];
        foreach (var (list, refusal) in mistakes)
        {
            Assert.Contains(refusal, await cluster.CommandAsync(1, "proxies", "prune", "ours", "--list", list), StringComparison.Ordinal);
        }

        await Assert.AllAsync([.. ofGone, .. ofOthers], async (string key) => Assert.NotEmpty(await cluster.Consul.ReadAsync(key)));

        Assert.Equal("gone is forgotten.", (await cluster.CommandAsync(0, "proxies", "prune", "ours", "--list", "echo listed")).Split('\n').First(
            line => line.Contains("forgotten", StringComparison.Ordinal)));

        await Assert.AllAsync(ofGone, async key => Assert.Empty(await cluster.Consul.ReadAsync(key)));
        await Assert.AllAsync(ofOthers, async key => Assert.NotEmpty(await cluster.Consul.ReadAsync(key)));
    }
}
