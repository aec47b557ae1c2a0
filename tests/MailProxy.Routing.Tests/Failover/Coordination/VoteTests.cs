using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Evidence;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>How many proxies must report a server before it loses its users.</summary>
public sealed class VoteTests
{
    private const string Store = ServerCluster.Store;

    private static readonly ConsulKeys Keys = new("mailproxy");

    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(3, 0, "{}", 2)]
    [InlineData(4, 0, "{}", 3)]
    [InlineData(3, 1, "{}", 3)]
    [InlineData(2, 2, "{}", 2)]
    [InlineData(4, 2, "{}", 4)]
    [InlineData(9, 1, "{}", 6)]
    [InlineData(1, 5, "{}", 1)]
    [InlineData(0, 2, "{}", 1)]
    [InlineData(3, 1, """{"servesNobody":true}""", 2)]
    public void Most_of_all_proxies_must_agree_or_all_that_run(int running, int silent, string entry, int needed)
    {
        var reports = Enumerable.Range(0, running).Select(number => FeedRig.Pair($"{Keys.Proxies}on-{number}", "{}") with { Session = "a" });
        var entries = Enumerable.Range(0, silent).Select(number => FeedRig.Pair($"{Keys.Known}off-{number}", entry));

        Assert.Equal(needed, new Roster(Keys, [.. reports, .. entries], []).VotesNeeded);
    }

    [Theory]
    [InlineData("Silent Silent Impaired", 2, "Silent")]
    [InlineData("Refusing Stuck Unreachable", 2, "Stuck")]
    [InlineData("Refusing Stuck Unreachable", 3, "Unreachable")]
    [InlineData("Refusing", 2, null)]
    public void The_harshest_verdict_counts_that_enough_proxies_support(string verdicts, int needed, string? expected)
    {
        var reports = verdicts.Split(' ').Select(verdict => new ServerReport(default, "") { Condition = Enum.Parse<ServerCondition>(verdict) });
        Assert.Equal(expected, ServerVotes.Count(reports, needed)?.Condition.ToString());
    }

    [Theory]
    [InlineData("""{"why":"no greeting"}""", "Silent")]
    [InlineData("""{"why":"refused","isDefinite":true}""", "Refusing")]
    [InlineData("""{"why":"lmtp fails","fault":{"service":"Lmtp","greets":true},"isSecondHand":true}""", "Impaired")]
    public void The_report_of_the_previous_release_counts(string json, string expected) =>
        Assert.Equal(expected, System.Text.Json.JsonSerializer.Deserialize(json, RoutingJson.Default.ServerReport)!.Verdict.ToString());

    [Fact]
    public async Task A_proxy_that_has_lost_its_session_tips_no_tie_until_it_is_forgotten()
    {
        await using var cluster = await ServerCluster.StartAsync();
        var far = await cluster.ProxyAsync("far-1");
        await cluster.ProxyAsync("far-2");
        await cluster.ProxyAsync("near-1", new ScriptedServerProbe { IsInTrouble = true });
        var server = await ServerCluster.ServerOfAsync(far, "alice@example.org");
        await Eventually.TrueAsync(async () => (await Roster.ReadAsync(cluster.Cluster.Consul, Keys, None)).Voters.Count == 3);
        await cluster.Cluster.PutAsync($"{Keys.Known}near-2", "{}");

        cluster.Probe.Silence(server);
        var store = far.Router.Route("alice@example.org", Store).Store!;
        far.Router.ServerFailed(store);
        var reports = $"{ServerCluster.Table}/silent/{server}/";
        await Eventually.TrueAsync(async () => (await cluster.Cluster.Consul.Kv.KeysAsync(reports, default, None)).Value.Count == 2);

        // A table with a new server was decided after both reports.
        await cluster.RegisterAsync(3);
        bool HasFailedOver(PlaceTable table) => table.Servers.Any(one => one.IsOut && one.Name == server);
        Assert.False(HasFailedOver(await cluster.TableAsync(table => table.Servers.Count == 3 || HasFailedOver(table))));

        await cluster.Admin.Proxies.ForgetAsync("near-2", None);
        await cluster.TableAsync(HasFailedOver);
    }
}
