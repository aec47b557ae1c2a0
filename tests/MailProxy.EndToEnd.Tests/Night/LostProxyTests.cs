using System.Text.Json.Nodes;
using MailKit.Net.Imap;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>A second proxy that differs, loses Consul, and dies.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class LostProxyTests
{
    private const string Second = NightCluster.SecondProxy;

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_proxy_without_consul_gets_locks_and_is_named_until_it_is_forgotten()
    {
        await using var night = await NightCluster.StartAsync(isFull: false);
        var (cluster, thief, file) = (night.Cluster, night.Cluster.Users[1], night.Cluster.File($"{Second}.json"));
        await night.AddProxyAsync();
        await SeeAsync(night, "\"proxies\":4,\"stores\":2,\"problems\":[]");

        var config = JsonNode.Parse(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken))!;
        config["Limits"]!["MessageSize"] = 1_000_000;
        await File.WriteAllTextAsync(file, config.ToJsonString(), TestContext.Current.CancellationToken);
        await SeeAsync(night, "Limits:MessageSize (proxy-1 against proxy-2)");
        config["Watch"] = new JsonObject { ["MayDiffer"] = new JsonArray("Limits") };
        await File.WriteAllTextAsync(file, config.ToJsonString(), TestContext.Current.CancellationToken);
        await SeeAsync(night, "\"problems\":[]");

        using var session = await LogInAsync(night, thief);
        await cluster.Consul.RevokeAsync(cluster.File("second.token"));
        await SeeAsync(night, "proxy-2 has lost Consul");
        Assert.Contains(thief, await cluster.RunAsync(0, "sessions"), StringComparison.Ordinal);
        Assert.Contains("proxy-1, proxy-2.", await cluster.RunAsOperatorAsync(0, "user", "lock", thief), StringComparison.Ordinal);
        await Eventually.TrueAsync(async () => (int)(await cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/sessions")).Body["total"]! == 0);
        await cluster.RunAsOperatorAsync(1, "proxies", "forget", Second);
        await cluster.Nodes[Second].KillAsync();
        await night.StartSecondProxyAsync();
        await Assert.ThrowsAsync<AuthenticationException>(() => LogInAsync(night, thief));

        await cluster.Nodes[Second].KillAsync();
        string[][] commands = [["user", "lock", cluster.Users[2]], ["sessions", "kick", thief], ["sessions"], ["senders"], ["mail"], ["locks"], ["status"]];
        foreach (var command in commands)
        {
            Assert.Contains(Second, await cluster.RunAsOperatorAsync(1, command), StringComparison.Ordinal);
        }

        await Eventually.TrueAsync(
            async () => (await cluster.AskAsync(InstalledCluster.First, HttpMethod.Delete, $"/proxies/{Second}")).Status == System.Net.HttpStatusCode.OK,
            everyMilliseconds: 1_000);
        await SeeAsync(night, "\"proxies\":3,\"stores\":2,\"problems\":[]");
        await cluster.RunAsOperatorAsync(0, "user", "unlock", thief);
    }

    [Fact]
    public async Task A_proxy_that_stops_in_order_blocks_nothing_and_is_missed_until_it_is_forgotten()
    {
        await using var night = await NightCluster.StartAsync(isFull: false);
        var cluster = night.Cluster;
        await night.AddProxyAsync();
        await SeeAsync(night, "\"proxies\":4,\"stores\":2,\"problems\":[]");

        cluster.Nodes[Second].Interrupt();
        Assert.Equal(0, await cluster.Nodes[Second].ExitAsync());
        await cluster.RunAsOperatorAsync(0, "user", "lock", cluster.Users[1]);
        await SeeAsync(night, "proxy-2 has stopped, and has not come back");
        await cluster.RunAsOperatorAsync(0, "proxies", "forget", Second);
        await SeeAsync(night, "\"proxies\":3,\"stores\":2,\"problems\":[]");
    }

    private static async Task<ImapClient> LogInAsync(NightCluster night, string user)
    {
        var client = new ImapClient();
        MailClients.Trust(client, night.Cluster.Authority);
        await client.ConnectAsync("localhost", night.SecondPort, SecureSocketOptions.SslOnConnect);
        await client.AuthenticateAsync(user, "secret");
        return client;
    }

    private static Task SeeAsync(NightCluster night, string text)
    {
        var answer = "";
        return Eventually.TrueAsync(
            async () => (answer = (await night.Cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/status")).Body.ToJsonString())
                .Contains(text, StringComparison.Ordinal),
            () => $"{answer}\n{night.Cluster.Logs}", everyMilliseconds: 500, within: TimeSpan.FromMinutes(3));
    }
}
