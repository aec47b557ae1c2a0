using System.Net;
using MailProxy.Directory.Pipeline.Access;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Access;

public sealed class PeerNetworksTests
{
    // .NET accepts shortened, octal and hexadecimal addresses, which are ambiguous.
    [Theory]
    [InlineData("10")]
    [InlineData("10/8")]
    [InlineData("192.0.2")]
    [InlineData("010.0.0.1")]
    [InlineData("0x7f.0.0.1/32")]
    [InlineData("")]
    public void Ambiguous_networks_are_refused(string text)
    {
        Assert.False(PeerNetworks.TryParse(text, out _));
        Assert.Throws<ArgumentException>(() => new PeerNetworks([text]));
    }

    [Theory]
    [InlineData("192.0.2.7", true)]
    [InlineData("::ffff:192.0.2.7", true)]
    [InlineData("192.0.3.7", false)]
    [InlineData("2001:db8::7", true)]
    [InlineData("2001:db9::7", false)]
    [InlineData("198.51.100.1", true)]
    [InlineData("198.51.100.2", false)]
    public void Peers_are_in_networks_or_are_addresses(string peer, bool isTrusted)
    {
        var networks = new PeerNetworks(["192.0.2.0/24", "2001:db8::/32", "198.51.100.1"]);
        Assert.Equal(isTrusted, networks.Contains(new IPEndPoint(IPAddress.Parse(peer), 1)));
        Assert.False(networks.Contains(null));
        Assert.False(new PeerNetworks([]).Contains(new IPEndPoint(IPAddress.Parse(peer), 1)));
    }
}
