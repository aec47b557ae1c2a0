using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Many;

/// <summary>What docs/pins.md describes, with real proxies and stores.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class PinsTests
{
    private static readonly string[] Writing = ["--set", "Homes:Write=file", "--set", "Homes:Settle=0s"];

    [Fact]
    public async Task Moves_write_homes_and_a_pin_goes_only_when_every_proxy_has_the_new_home()
    {
        await using var cluster = await ManyCluster.StartAsync(6, _ => "store-1");
        var users = Enumerable.Range(1, 6).Select(ManyCluster.NameOf).ToList();
        var mail = await LiveMail.StartWithOneEachAsync(cluster, [.. users]);
        Assert.Contains("Pins removed: 1.", await cluster.RunAsync(0, ["user", "move", users[0], "store-3", .. Writing]), StringComparison.Ordinal);
        Assert.Contains("directory: 5. Pins removed: 5.", await cluster.RunAsync(0, ["stores", "drain", "store-1", .. Writing]), StringComparison.Ordinal);
        await mail.EndAsync();
        Assert.Empty(await cluster.KeysAsync("users"));
        Assert.DoesNotContain("store-1", await File.ReadAllTextAsync(cluster.FileOf("users.json")), StringComparison.Ordinal);

        // A restore of Consul brings back a pin from before the drain.
        await cluster.PutAsync($"users/{users[1]}", "store-1");
        Assert.Contains("store-1 says that the user has moved", await cluster.RunAsync(0, ["pins", "prune", "--write", .. Writing]), StringComparison.Ordinal);
        Assert.DoesNotContain("store-1", await File.ReadAllTextAsync(cluster.FileOf("users.json")), StringComparison.Ordinal);

        // A second proxy has its own copy of the users' file, which nobody has brought up to date.
        File.Copy(cluster.FileOf("users.json"), cluster.FileOf("copy.json"));
        await using var second = await StartProxyAsync(cluster);
        await cluster.RunAsync(0, "user", "move", users[0], "store-2");
        await cluster.PutAsync($"users/{users[1]}", """{"store":"store-2","state":"held"}""");
        Assert.Equal($"user,home\n{users[0]},store-2", await cluster.PrintAsync("pins", "export"));
        Assert.Contains("Pins: 2 (1 held, 1 plain)", await cluster.RunAsync(0, "pins"), StringComparison.Ordinal);
        var output = await cluster.RunAsync(0, ["pins", "prune", "--write", .. Writing]);
        Assert.Contains("Homes written: 1. Pins removed: 0.", output, StringComparison.Ordinal);

        // The first proxy may not have read the new home yet.
        await Eventually.TrueAsync(async () =>
            (await cluster.RunAsync(0, "pins", "prune")).Contains("second: without the pin, the directory leads to store-3", StringComparison.Ordinal));

        File.Copy(cluster.FileOf("users.json"), cluster.FileOf("copy.json"), overwrite: true);
        await Eventually.TrueAsync(async () => (int)JsonNode.Parse(await cluster.PrintAsync("pins", "prune", "--dry-run", "--json"))!["removed"]! == 1);
        await second.KillAsync();
        Assert.Contains("only when every proxy has answered. second", await cluster.RunAsync(1, "pins", "prune"), StringComparison.Ordinal);
        await using var again = await StartProxyAsync(cluster);
        Assert.Contains("Pins removed: 1.", await cluster.RunAsync(0, "pins", "prune"), StringComparison.Ordinal);
        Assert.Equal([users[1]], await cluster.KeysAsync("users"));
        Assert.NotEmpty(await cluster.IdsAsync(users[0]));
    }

    [Fact]
    public async Task Pins_and_route_name_the_keys_that_have_no_effect()
    {
        await using var cluster = await ManyCluster.StartAsync(1);
        string[] idle = ["nobody@example.org", "user1%40example.org", "user1+shop@example.org", "User1@example.org"];
        foreach (var key in idle.Append(ManyCluster.NameOf(1)))
        {
            await cluster.PutAsync($"users/{Uri.EscapeDataString(key)}", "store-2");
        }

        var check = JsonNode.Parse(await cluster.PrintAsync("pins", "--json"))!["check"]!;
        Assert.Equal(idle, check["pins"]!.AsArray().Select(pin => (string)pin!["user"]!));
        Assert.Equal(["noAccount", "encoded", "alias", "duplicate"], check["pins"]!.AsArray().Select(pin => (string)pin!["reason"]!));
        Assert.Contains($"The pin {idle[1]} has no effect", await cluster.RunAsync(0, "pins"), StringComparison.Ordinal);
        Assert.DoesNotContain("no effect", await cluster.RunAsync(0, "pins", "--no-check"), StringComparison.Ordinal);

        var route = await RouteAsync(0, ManyCluster.NameOf(1));
        Assert.Equal(idle[1..3], idle.Where(key => route.Contains($"The pin {key} has no effect", StringComparison.Ordinal)));
        Assert.Contains($"The pin {idle[0]} has no effect", await RouteAsync(1, idle[0]), StringComparison.Ordinal);

        // On a busy machine, the command may answer before it has loaded the pins.
        async Task<string> RouteAsync(int exit, string name)
        {
            var output = "";
            await Eventually.TrueAsync(
                async () => !(output = await cluster.RunAsync(exit, "route", name)).Contains("were not looked for", StringComparison.Ordinal), () => output);
            return output;
        }
    }

    [Theory]
    [InlineData("store-7", "127.0.0.11 127.0.0.12")]
    [InlineData("store-1", "127.0.0.13 127.0.0.14")]
    public async Task The_source_addresses_of_the_manual_are_used_in_turn(string named, string wanted)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has several loopback addresses");
        using var folder = new TempDirectory();
        using var store = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        store.Start();
        var file = await SmallProxy.ConfigureAsync(folder, "auto", ((System.Net.IPEndPoint)store.LocalEndpoint).Port);
        var block = PageBlock.Read("stores.md", "More connections than one address has ports")[0].Text.Replace("192.0.2.", "127.0.0.", StringComparison.Ordinal);
        var configuration = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        configuration["Stores"] = JsonNode.Parse($$"""{"Login":"password",{{block.Replace("store-7", named, StringComparison.Ordinal)}}}""");
        await File.WriteAllTextAsync(file, configuration.ToJsonString());
        await using var proxy = await SmallProxy.StartAsync(file);

        var seen = new SortedSet<string>(StringComparer.Ordinal);
        for (var login = 0; login < 2; login++)
        {
            using var client = new System.Net.Sockets.TcpClient("127.0.0.1", proxy.Port);
            await client.GetStream().WriteAsync("a LOGIN alice@example.org secret\r\n"u8.ToArray());
            using var accepted = await store.AcceptSocketAsync().WaitAsync(TimeSpan.FromMinutes(1));
            seen.Add(((System.Net.IPEndPoint)accepted.RemoteEndPoint!).Address.ToString());
        }

        Assert.Equal(wanted, string.Join(' ', seen));
    }

    private static async Task<MailProxyProcess> StartProxyAsync(ManyCluster cluster)
    {
        var configuration = JsonNode.Parse(await File.ReadAllTextAsync(cluster.FileOf("proxy.json")))!;
        (configuration["Node"]!["Name"], configuration["Admin"]!["Port"], configuration["Http"]) = ("second", 0, new JsonObject());
        configuration["Listeners"] = JsonNode.Parse("""[{"Protocol":"imap","Address":"127.0.0.1","Port":0,"Tls":"starttls"}]""");
        configuration["Directory"]!["File"]!["Path"] = cluster.FileOf("copy.json");
        await File.WriteAllTextAsync(cluster.FileOf("second.json"), configuration.ToJsonString());
        var process = MailProxyProcess.Start("proxy", "--config", cluster.FileOf("second.json"));
        await process.SeeAsync("serves imap");
        return process;
    }
}
