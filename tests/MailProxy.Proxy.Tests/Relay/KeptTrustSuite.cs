using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Proxy.Tests.Relay.SlowSenders;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>Neither a kept connection nor an old session carries mail after the trust in its server has ended.</summary>
public abstract class KeptTrustSuite(RigTransport on)
{
    [Theory]
    [InlineData(Alice, "store-1")]
    [InlineData("friend@example.net", "relay")]
    public async Task A_server_whose_ca_was_removed_gets_no_more_mail(string recipient, string id)
    {
        await using var rig = new ProxyRig(on);
        var server = await WatchedStore.StartAsync(rig, id);
        server.ImplicitTls = rig.StoreTls(id);
        rig.Router.AddStore("store-1", StoreTlsMode.Implicit);
        (rig.Relay.Smarthost, rig.Relay.SmarthostTls) = (rig.HostAndPortOf(id, 24), StoreTlsMode.Implicit);
        var client = await rig.BeginAsync(MailProtocol.Submission, recipient);
        await client.FinishAsync();
        await client.NameAsync(recipient);
        await rig.PauseAsync(server);

        var others = new TestAuthority().Authorities;
        rig.Settings!.StoreTls.Take(new(others, null));
        rig.Node.Use(rig.Settings with { RelayAccess = new(new(others, null), null) });
        await client.FinishAsync("45*");
        await client.NameAsync();
        await client.SayAsync($"RCPT TO:<{recipient}>", "45*");
        Assert.Single(server.Copies);
    }

    [Theory]
    [InlineData(3_600, 620)]
    [InlineData(50, 60)]
    public async Task A_busy_connection_ends_with_its_age_or_its_certificate(int validSeconds, int busySeconds)
    {
        await using var rig = new ProxyRig(on);

        // OpenSSL checks certificates by the real clock.
        rig.Time.AdjustTime(DateTimeOffset.UtcNow.AddDays(1));
        using var certificate = TestAuthority.Shared.Issuer.IssueServer(
            "store", [], [System.Net.IPAddress.Loopback], TestAuthority.NotBefore, rig.Time.GetUtcNow().AddSeconds(validSeconds));
        var store = await WatchedStore.StartAsync(rig, "store-1");
        store.ImplicitTls = new([certificate], []);
        rig.Router.AddStore("store-1", StoreTlsMode.Implicit);
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        store.ImplicitTls = rig.StoreTls("store-1");
        for (var passed = 0; passed < busySeconds; passed += 20)
        {
            await client.FinishAsync();
            await client.SayAsync("NOOP");
            rig.Time.Advance(TimeSpan.FromSeconds(20));
            await client.NameAsync(Alice);
        }

        Assert.Equal(2, store.Connections);
    }
}
