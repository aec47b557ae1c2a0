using System.Net;
using MailProxy.EndToEnd.Tests.Many;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>What an operator does after docs/install.md, with exactly the documented rights.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class InstallWalkTests
{
    [Fact]
    public async Task Users_are_held_moved_and_drained_by_the_api_and_each_refusal_names_what_is_missing()
    {
        await using var cluster = await StartAsync(users: 6);
        var mail = await LiveMail.StartWithOneEachAsync(cluster, cluster.Users);
        var user = cluster.Users[0];
        await RefuseWithoutAnOperatorsTokenAsync(cluster, user);

        Assert.Equal("held", (string?)(await cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/hold")).Body["state"]);
        Assert.Contains("held", await cluster.Consul.ReadAsync($"users/{user}"), StringComparison.Ordinal);
        Assert.Equal("active", (string?)(await cluster.AskAsync(Second, HttpMethod.Post, $"/users/{user}/release")).Body["state"]);
        Assert.Equal(3, (await cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/flush")).Body["nodes"]!.AsArray().Count);
        Assert.Contains($"{Public}: ", await cluster.RunAsync(0, "user", "flush", user), StringComparison.Ordinal);

        // The policy of a release without jobs still moves users.
        var policy = GuardedConsul.Policy("An operator");
        await cluster.Consul.IssueAsync(cluster.File("older.token"), string.Join('\n', policy.Split('\n').Where(rule => !rule.Contains("jobs", StringComparison.Ordinal))));
        await cluster.RunAsync(0, "user", "move", cluster.Users[1], "store-2", "--set", $"Admin:ConsulTokenFile={cluster.File("older.token")}");
        Assert.Contains("There are no jobs.", await cluster.RunAsync(0, "jobs"), StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, (await cluster.AskAsync(First, HttpMethod.Post, $"/users/{user}/move?store=store-2")).Status);
        Assert.Equal($"user move {user} store-2", (string?)(await cluster.JobAsync("done"))["command"]);
        var (status, drained) = await cluster.AskAsync(Second, HttpMethod.Post, "/stores/store-1/drain");
        Assert.True(status == HttpStatusCode.OK, drained.ToString());
        var job = await cluster.JobAsync("done");
        Assert.Contains("store-1 serves no users any more", await cluster.RunAsync(0, "jobs", "follow", (string)job["id"]!), StringComparison.Ordinal);

        await mail.EndAsync();
        Assert.All(await Task.WhenAll(cluster.Users.Select(cluster.StoreOfAsync)), store => Assert.Equal("store-2", store));
        Assert.DoesNotContain("denied", cluster.Nodes[First].Output + cluster.Nodes[Second].Output, StringComparison.OrdinalIgnoreCase);
    }

    private static async Task RefuseWithoutAnOperatorsTokenAsync(InstalledCluster cluster, string user)
    {
        foreach (var path in new[] { $"/users/{user}/hold", $"/users/{user}/move?store=store-2", "/stores/store-1/offline", "/stores/store-1/drain", "/slots/rebalance?add=store-2" })
        {
            var (status, problem) = await cluster.AskAsync(Public, HttpMethod.Post, path);
            Assert.Equal(HttpStatusCode.Conflict, status);
            Assert.True(((string)problem["detail"]!).Contains($"Admin:ConsulTokenFile of {Public}", StringComparison.Ordinal), $"{path}: {problem}");
        }

        Assert.Contains("--set Admin:ConsulTokenFile=FILE", await cluster.RunAsync(1, "user", "hold", user), StringComparison.Ordinal);
        foreach (var folder in new[] { "users", "moves", "plans", "stores", "jobs" })
        {
            Assert.Empty(await cluster.Consul.KeysAsync(folder));
        }
    }
}
