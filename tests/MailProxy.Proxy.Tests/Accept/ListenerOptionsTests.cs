using MailProxy.Proxy.Accept;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Accept;

public sealed class ListenerOptionsTests
{
    [Fact]
    public void Listeners_with_any_difference_are_not_equal()
    {
        Assert.True(Make().IsSameAs(Make()));
        foreach (var property in typeof(ListenerOptions).GetProperties().Where(property => property.SetMethod is { IsPublic: true }))
        {
            var other = Make();
            property.SetValue(other, property.GetValue(other) switch
            {
                bool flag => !flag,
                int number => number + 1,
                string text => text + "1",
                MailProtocol => MailProtocol.Sieve,
                ListenerTlsMode => ListenerTlsMode.Implicit,
                ProxyHeaderMode => ProxyHeaderMode.Off,
                List<string> list => (List<string>)[.. list, "::1"],
                var value => throw new InvalidOperationException($"{property.Name}: say here what differs from {value}."),
            });
            Assert.False(Make().IsSameAs(other), property.Name);
        }
    }

    [Fact]
    public void Terminated_tls_needs_trusted_peers()
    {
        var options = new ListenerOptions { Protocol = MailProtocol.Imap, Port = 143, TlsTerminated = true };
        Assert.StartsWith("Listeners:0:TrustedPeers: ", Assert.Single(options.Validate("Listeners:0")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_required_header_needs_trusted_peers_and_they_must_be_networks()
    {
        var options = Make();
        Assert.Empty(options.Validate("Listeners:0"));
        options.TrustedPeers = [];
        Assert.Contains("Listeners:0:TrustedPeers: name the networks", Assert.Single(options.Validate("Listeners:0")), StringComparison.Ordinal);
        options.TrustedPeers = ["192.0.2.0/24", "balancer.example.org", "192.0.2.0/33"];
        Assert.Equal(2, options.Validate("Listeners:0").Count());
        Assert.Contains("Listeners:0:TrustedPeers:1: 'balancer.example.org' is not a network", options.Validate("Listeners:0").First(), StringComparison.Ordinal);
    }

    private static ListenerOptions Make() =>
        new() { Protocol = MailProtocol.Imap, Port = 143, ProxyHeader = ProxyHeaderMode.Required, TrustedPeers = ["127.0.0.1"] };
}
