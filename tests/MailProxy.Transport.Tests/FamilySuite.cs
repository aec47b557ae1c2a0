using System.Net;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Serving;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>IPv4 and IPv6 on the same port, with one listener or two.</summary>
public abstract class FamilySuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    [Theory]
    [InlineData("0.0.0.0", "::")]
    [InlineData("::", "0.0.0.0")]
    [InlineData("127.0.0.1", "::")]
    [InlineData("::", "127.0.0.1")]
    public async Task An_IPv4_and_an_IPv6_listener_share_a_port_in_any_order(string first, string second)
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6, "this machine has no IPv6");
        using var held = new HeldPort();
        IPEndPoint[] all = [new(IPAddress.Parse(first), held.Port), new(IPAddress.Parse(second), held.Port)];
        await using var one = await Transport.BindAsync(IPv6OnlyEndPoint.Beside(all[0], all));
        await using var two = await Transport.BindAsync(IPv6OnlyEndPoint.Beside(all[1], all));
        await MeetAsync(IPAddress.Loopback, held.Port, first == "::" ? two : one);
        await MeetAsync(IPAddress.IPv6Loopback, held.Port, first == "::" ? one : two);
    }

    [Fact]
    public async Task The_IPv6_wildcard_alone_serves_both_families()
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6, "this machine has no IPv6");
        await using var listener = await Transport.BindAsync(new IPEndPoint(IPAddress.IPv6Any, 0));
        var port = ((IPEndPoint)listener.EndPoint).Port;
        await MeetAsync(IPAddress.Loopback, port, listener);
        await MeetAsync(IPAddress.IPv6Loopback, port, listener);
    }

    [Fact]
    public async Task Source_addresses_are_used_in_turn_and_foreign_ones_are_skipped()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has several loopback addresses");
        await using var listener = await Transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var sources = new SourceAddresses([IPAddress.Parse("127.0.0.5"), IPAddress.IPv6Loopback, IPAddress.Parse("192.0.2.1"), IPAddress.Parse("127.0.0.6")]);
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var peer in new[] { listener.EndPoint, listener.EndPoint, new DnsEndPoint("127.0.0.1", ((IPEndPoint)listener.EndPoint).Port) })
        {
            var accepting = listener.AcceptAsync().AsTask();
            await using var client = await sources.ConnectAsync(peer, Transport.ConnectAsync, default);
            await using var accepted = await accepting.WaitAsync(Patience);
            seen.Add(((IPEndPoint)accepted!.RemoteEndPoint!).Address.ToString());
        }

        Assert.Equal(["127.0.0.5", "127.0.0.6"], seen);
    }

    private async Task MeetAsync(IPAddress address, int port, IConnectionListener listener)
    {
        var accepting = listener.AcceptAsync().AsTask();
        await using var client = await Transport.ConnectAsync(new IPEndPoint(address, port));
        await using var accepted = await accepting.WaitAsync(Patience);
        await new DialogueClient(accepted!).SendLineAsync("here");
        await new DialogueClient(client).ExpectAsync("here");
    }
}
