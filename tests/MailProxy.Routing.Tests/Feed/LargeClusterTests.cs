using System.Net;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class LargeClusterTests
{
    [Fact]
    public async Task Large_answers_are_read_less_often()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync([.. Enumerable.Range(0, 1_000).Select(number => FeedRig.Store($"s{number}"))]);
        await rig.PinsAsync([.. Enumerable.Range(0, 2_400).Select(number => FeedRig.Pair($"mp/users/u{number}@example.org", "s1"))]);
        Assert.Equal((3_000, 600), (rig.Catalog.Interval.TotalMilliseconds, rig.Pins.Interval.TotalMilliseconds));
    }

    [Fact]
    public async Task The_warning_about_pins_comes_once_at_half_a_million()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1"));
        await rig.DomainsAsync();
        await rig.StatesAsync();
        await rig.SlotsAsync(null);
        var log = new MailProxy.Testing.RecordingLogger();
        var pin = new MailProxy.Routing.Rules.Pin("s1");
        new ProxyPins(rig.Router).WarnIfMany(log);
        foreach (var (count, warnings) in new[] { (499_999, 0), (500_000, 1), (500_001, 1) })
        {
            var pins = Enumerable.Range(0, count).ToDictionary(number => $"u{number}", _ => pin);
            rig.Router.Publish(view => view with { Pins = pins }, RouteChange.Nobody);
            Assert.Equal(warnings, log.Entries.Count(line => line.Text.Contains("pins prune", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task Consul_is_asked_for_gzip()
    {
        using var server = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var consul = ConsulClients.Create(new ConsulOptions { Address = server.LocalEndpoint.ToString()! }, TimeProvider.System);
        var asking = consul.Kv.KeysAsync("k/", default, default);
        using (var connection = await server.AcceptTcpClientAsync())
        {
            using var reader = new StreamReader(connection.GetStream());
            var head = new List<string>();
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
            {
                head.Add(line);
            }

            Assert.Contains("Accept-Encoding: gzip", head);
            await connection.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nX-Consul-Index: 1\r\nContent-Encoding: gzip\r\nContent-Length: 12\r\n\r\nthis is torn"u8.ToArray());
        }

        await Assert.ThrowsAsync<ConsulException>(() => asking);
    }
}
