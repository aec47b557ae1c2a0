using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary><c>mailproxy logins</c>, <c>trace</c>, <c>user hold</c> and <c>user release</c> against a running cluster.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Slow)]
public sealed class LiveCommandTests(DevClusterFixture cluster)
{
    [Fact]
    public async Task A_login_is_counted_and_can_be_watched()
    {
        var user = cluster.TakeUser();
        await using var trace = Run("trace", "--user", user.ToUpperInvariant(), "--json", "--seconds", "600");
        await cluster.Process.SeeAsync($"watches the logins of {user.ToUpperInvariant()} for 600 s");
        using (await MailClients.ImapAsync(cluster, user))
        {
            var last = JsonNode.Parse(await trace.SeeAsync("is logged in at"))!;
            Assert.Equal(("proxy-1", "note", $"{user} is logged in at store-1"), ((string)last["node"]!, (string)last["from"]!, (string)last["text"]!));
            Assert.DoesNotContain("secret", trace.Output, StringComparison.Ordinal);
        }

        trace.Interrupt();
        await trace.ExitAsync();
        await using var logins = Run("logins", "--json");
        Assert.Equal(0, await logins.ExitAsync());
        Assert.True(logins.Json["minutes"]!.AsArray().Sum(minute => (int)minute!["served"]!) > 0);
    }

    [Fact]
    public async Task A_held_user_waits_until_the_release_and_no_pin_is_left()
    {
        var user = cluster.TakeUser();
        using var client = await MailClients.ImapAsync(cluster, user);
        await using (var hold = Run("user", "hold", user))
        {
            Assert.Equal(0, await hold.ExitAsync());
            Assert.Contains($"To end the hold: mailproxy user release {user}", hold.Output, StringComparison.Ordinal);
        }

        // The proxy learns of the hold a moment after the command has ended.
        for (var attempt = 0; ; attempt++)
        {
            await using var why = Run("user", "why", user);
            var exit = await why.ExitAsync();
            if (exit != 0 || attempt == 30)
            {
                Assert.Equal(1, exit);
                Assert.Contains($"{user} is on hold, so logins wait.", why.Output, StringComparison.Ordinal);
                break;
            }
        }

        var login = MailClients.ImapAsync(cluster, user);
        await using (var release = Run("user", "release", user))
        {
            Assert.Equal(0, await release.ExitAsync());
        }

        using var again = await login;
        Assert.True(again.IsAuthenticated);
        await using var route = Run("route", user, "--json");
        await route.ExitAsync();
        Assert.Equal("nothing", (string)route.Json[0]!["rules"]![0]!["says"]!);
        await using var twice = Run("user", "release", user);
        Assert.Equal(1, await twice.ExitAsync());
        Assert.Contains($"{user} is not on hold.", twice.Output, StringComparison.Ordinal);
    }

    private MailProxyProcess Run(params string[] arguments) => MailProxyProcess.Start([.. arguments, "--config", Path.Combine(cluster.Data, "proxy.json")]);
}
