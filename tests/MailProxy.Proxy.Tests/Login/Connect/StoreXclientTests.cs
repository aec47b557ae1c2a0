using System.Collections.Frozen;
using System.Net;
using MailProxy.Directory;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Routing.Catalog;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

public sealed class StoreXclientTests
{
    [Theory]
    [InlineData("192.0.2.7", "192.0.2.7", "192.0.2.7")]
    [InlineData("::ffff:192.0.2.7", "192.0.2.7", "192.0.2.7")]
    [InlineData("2001:db8::7", "IPV6:2001:db8::7", "2001:db8::7")]
    [InlineData("fe80::7%3", "IPV6:fe80::7", "fe80::7")]
    public void Addresses_are_written_in_the_form_of_each_protocol(string client, string inSmtp, string elsewhere)
    {
        Assert.Equal($"ADDR={inSmtp} PORT=4711", StoreXclient.OfSmtp(Leg(client), ["PORT", "addr"]).First());
        Assert.Equal($"ADDR={elsewhere} PORT=4711 SESSION=1000000000000 TTL=5", StoreXclient.OfOthers(Leg(client), []).First());
        Assert.Equal("TTL=5", StoreXclient.OfOthers(Leg(client), ["TTL"]).First());
    }

    [Fact]
    public void The_users_name_is_sent_only_where_wanted_and_offered()
    {
        var leg = Leg("192.0.2.7") with { TellLogin = "a b@example.org" };
        Assert.Equal("LOGIN=a+20b@example.org", StoreXclient.OfSmtp(leg, ["LOGIN"]).First());
        Assert.Equal("", StoreXclient.OfSmtp(Leg("192.0.2.7"), ["LOGIN"]).First());
        Assert.Equal("", StoreXclient.OfSmtp(leg, ["HELO"]).First());
    }

    [Fact]
    public void Each_version_names_the_address_and_keeps_the_time_to_live()
    {
        var leg = Leg("2001:db8::7") with { TellLogin = "alice" };
        Assert.Equal(
            [
                "ADDR=IPV6:2001:db8::7 PORT=4711 TTL=5 LOGIN=alice NAME=pc.example.net",
                "ADDR=[UNAVAILABLE] PORT=4711 TTL=5 LOGIN=alice NAME=pc.example.net",
                "ADDR=IPV6:2001:db8::7 PORT=[UNAVAILABLE] TTL=5 LOGIN=alice NAME=[UNAVAILABLE]",
                "ADDR=[UNAVAILABLE] PORT=[UNAVAILABLE] TTL=5 LOGIN=[UNAVAILABLE] NAME=[UNAVAILABLE]",
            ],
            StoreXclient.OfSmtp(leg, ["ADDR", "PORT", "TTL", "LOGIN", "NAME"], new("pc.example.net", "pc.example.net", false)));
        Assert.Equal(["ADDR=192.0.2.7", "ADDR=[UNAVAILABLE]"], StoreXclient.OfSmtp(Leg("192.0.2.7"), ["ADDR"]));
        Assert.Equal(
            ["ADDR=192.0.2.7 PORT=4711 TTL=5", "ADDR=192.0.2.7 TTL=5", "ADDR=[UNAVAILABLE] PORT=4711 TTL=5", "ADDR=[UNAVAILABLE] TTL=5"],
            StoreXclient.OfOthers(Leg("192.0.2.7"), ["ADDR", "PORT", "TTL"]));
    }

    private static StoreLeg Leg(string client) => new(
        new StoreNode("store-1", "store-1.example.org", FrozenDictionary<StoreService, int>.Empty, StoreTlsMode.StartTls, "master", StoreState.Online),
        "", StoreLoginMethod.External, null, new Secret([]), null, 1, new IPEndPoint(IPAddress.Parse(client), 4711), null, 5, "mail.example.org");
}
