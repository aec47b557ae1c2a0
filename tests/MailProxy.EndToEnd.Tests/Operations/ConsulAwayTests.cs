using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>
/// If an operator's command cannot reach Consul, it uses the last list of proxies that the local node had, and asks those proxies. This class also tests
/// <c>user why</c> for a user whose logins must wait until a move has ended.
/// </summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Slow)]
public sealed class ConsulAwayTests(DevClusterFixture cluster)
{
    private const string Away = "Consul does not answer, so this is what proxy-1 knew ";

    [Theory]
    [InlineData("sessions", "sessions.")]
    [InlineData("proxies", "proxy-1  ")]
    [InlineData("stores", "store-2 +127.0.0.1")]
    public async Task Lists_come_from_the_proxies(string command, string told)
    {
        int exit;
        string output;
        do
        {
            // A proxy that another test has stopped is still listed for some seconds.
            await using var run = Run(isAway: true, command);
            (exit, output) = (await run.ExitAsync(), run.Output);
        }
        while (exit == 1 && output.Contains("does not answer, so this list is incomplete", StringComparison.Ordinal));
        Assert.Equal(0, exit);
        Assert.Contains(Away, output, StringComparison.Ordinal);
        Assert.Matches(told, output);
    }

    [Fact]
    public async Task A_route_comes_from_the_node_of_the_configuration()
    {
        var user = cluster.TakeUser("store-2");
        await using var route = Run(isAway: true, "route", user);
        Assert.Equal(0, await route.ExitAsync());
        Assert.Contains(Away, route.Output, StringComparison.Ordinal);
        Assert.Contains($"{user} by imap: store-2", route.Output, StringComparison.Ordinal);
        Assert.Contains("Pins without effect were not looked for", route.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_why_reports_a_held_user_with_and_without_consul()
    {
        var user = cluster.TakeUser();
        using var http = new HttpClient();
        var pin = new Uri($"http://127.0.0.1:{cluster.Port(7500)}/v1/kv/mailproxy/users/{user}");
        using var put = await http.PutAsync(pin, new StringContent("""{ "store": "store-1", "state": "held", "moving": "store-2", "move": "x" }"""));
        try
        {
            foreach (var isAway in new[] { false, true })
            {
                string output;
                do
                {
                    // Retry, because the proxy sees the user's new state in Consul a moment later.
                    await using var why = Run(isAway, "user", "why", user);
                    Assert.InRange(await why.ExitAsync(), 0, 1);
                    output = why.Output;
                }
                while (output.Contains("Nothing keeps", StringComparison.Ordinal));
                Assert.Contains($"A move holds {user}, so logins wait", output, StringComparison.Ordinal);
                Assert.Equal(isAway, output.Contains(Away, StringComparison.Ordinal));
                Assert.Equal(isAway, output.Contains("Consul could not be asked for more: ", StringComparison.Ordinal));
            }
        }
        finally
        {
            using var gone = await http.DeleteAsync(pin);
        }
    }

    [Fact]
    public async Task A_proxy_of_an_older_version_is_named()
    {
        // To imitate a proxy of an older version, set Admin:Port to the health port. That port does not know the API path for "user why" either.
        await using var why =
            Run(isAway: false, "user", "why", cluster.TakeUser(), "--set", $"Routing:Mode=static", "--set", "Routing:Stores:0:Id=store-1", "--set",
                "Routing:Stores:0:Address=127.0.0.1",
            "--set", "Routing:Stores:0:Ports:imap=1", "--set", $"Admin:Port={cluster.Port(7081)}");
        Assert.Equal(1, await why.ExitAsync());
        Assert.Contains("proxy-1 does not answer, so this list is incomplete", why.Output, StringComparison.Ordinal);
        Assert.Contains("does not support this request: it runs an older version of MailProxy", why.Output, StringComparison.Ordinal);
    }

    private MailProxyProcess Run(bool isAway, params string[] arguments) => MailProxyProcess.Start(
        [.. arguments, "--config", Path.Combine(cluster.Data, "proxy.json"), .. isAway ? new[] { "--set", "Consul:Address=127.0.0.1:1" } : []]);
}
