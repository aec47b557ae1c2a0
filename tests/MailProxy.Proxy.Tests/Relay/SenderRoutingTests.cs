using MailProxy.Directory;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class SenderRoutingTests
{
    private static readonly string[] Routes =
    [
        "far%example.net@example.org", "example.net!far@example.org", "\"far@example.net\"@example.org",
        "\"far\\%example.net\"@example.org", "far%example.net+x@example.org", "far%example.iq@example.org", "%@example.org",
        $"{new string('a', 52)}%example.net@example.org",
    ];

    [Theory]
    [InlineData("store")]
    [InlineData("static")]
    public async Task A_directory_that_takes_every_name_lets_no_route_reach_the_store(string provider)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var options = new DirectoryOptions { Provider = provider };
        options.Store.Domains = ["example.org"];
        options.Static.Password = "{PLAIN}secret";
        await using var directory = await rig.UseDirectoryAsync(options);
        var store = await PolicyStore.StartAsync(rig, 24);

        foreach (var address in Routes)
        {
            Assert.StartsWith("550 5.7.1 ", await rig.SendByMxAsync(address), StringComparison.Ordinal);
        }

        await rig.SendByMxAsync("alice+far%example.net@example.org");
        Assert.StartsWith("250 ", await rig.SendByMxAsync("alice@example.org"), StringComparison.Ordinal);
        Assert.All(store.CommandsOf("RCPT"), command => Assert.Equal("RCPT TO:<alice@example.org>", command));
    }

    [Theory]
    [InlineData("a%b@example.org", "a%b@example.org")]
    [InlineData("far%example.net@example.org", "alice@example.org")]
    [InlineData("alice+5%off@example.org", "alice@example.org")]
    public async Task A_listed_address_and_one_that_leads_to_a_plain_name_are_delivered(string address, string mailbox)
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("users.json"), """
            { "domains": ["example.org"], "aliases": { "@example.org": ["alice@example.org"] },
              "users": [{ "name": "a%b@example.org", "password": "{PLAIN}secret" }, { "name": "alice@example.org", "password": "{PLAIN}secret" }] }
            """);
        await using var rig = new ProxyRig(RigTransport.Memory);
        await using var directory = await rig.UseDirectoryAsync(new() { File = new() { Path = folder.File("users.json") } });
        var store = await PolicyStore.StartAsync(rig, 24);

        Assert.StartsWith("250 ", await rig.SendByMxAsync(address), StringComparison.Ordinal);
        Assert.Equal([$"RCPT TO:<{mailbox}>"], store.CommandsOf("RCPT"));
    }

    [Theory]
    [InlineData("far%example.net@example.org", "550 5.7.1 ", 0)]
    [InlineData("far@example.org", "250 ", 1)]
    public async Task A_forwarded_domain_takes_no_route_to_the_relay(string address, string answer, int connections)
    {
        await using var rig = new ProxyRig(RigTransport.Linux) { Users = new ForwardingDirectory() };
        var relay = await PolicyStore.StartAsync(rig, 25, "relay");
        rig.Relay.Smarthost = rig.HostAndPortOf("relay", 25);
        rig.Relay.SmarthostTls = Routing.Catalog.StoreTlsMode.None;

        Assert.StartsWith(answer, await rig.SendByMxAsync(address), StringComparison.Ordinal);
        Assert.Equal(connections, relay.Connections);
    }

    private sealed class ForwardingDirectory() : DelegatingDirectory(
        new Directory.Providers.Static.StaticUserDirectory(new() { Password = "{PLAIN}secret" }))
    {
        public override ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) =>
            new(new LookupResult(LookupOutcome.Found, []) { Elsewhere = [address.Replace(".org", ".com", StringComparison.Ordinal)] });
    }
}
