using System.Buffers;
using System.Net;
using System.Text;
using MailProxy.Testing;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Serving;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>
/// Tests the PROXY header (the preface) that precedes the protocol. Reading the header must not consume any data after it. The client that the header names
/// counts towards the connection limits.
/// </summary>
public abstract class PrefaceSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    private readonly RecordingLogger _logger = new();

    [Fact]
    public async Task Data_after_the_preface_belongs_to_the_protocol()
    {
        var (client, server) = await PairAsync();
        await client.SendAsync("prefaceEHLO host\r\n");
        Assert.Equal("preface", await ReceiveAsync(server, 7));
        await server.ExpectAsync("EHLO host");
    }

    [Fact]
    public async Task Tls_can_begin_in_the_same_segment_as_the_preface()
    {
        var (client, server) = await PairAsync();
        client.Connection.Transport.Output.Write("preface"u8);

        // The handshake flushes earlier data, so preface and ClientHello are sent together.
        var dialling = TlsOf(client).BecomeClientAsync(Authority.ClientSettings(), CancellationToken.None).AsTask();
        Assert.Equal("preface", await ReceiveAsync(server, 7));
        Assert.Equal(TlsOutcome.Done, await TlsOf(server).BecomeServerAsync(Authority.ServerSettings(), CancellationToken.None).AsTask().WaitAsync(Patience));
        Assert.Equal(TlsOutcome.Done, await dialling.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_peer_that_closes_without_a_preface_is_an_end()
    {
        var (client, server) = await PairAsync();
        await client.EndAsync();
        Assert.Equal("", await ReceiveAsync(server, 7));
    }

    [Fact]
    public async Task The_client_is_counted_and_not_the_proxy_in_front()
    {
        var limits = new ConnectionLimits(total: 3, perNetwork: 1);
        var refused = 0;
        var options = new ConnectionServerOptions { Limits = limits, PeersSpeakForClients = true, Refused = _ => Interlocked.Increment(ref refused) };
        await using var server = new ConnectionServer(Transport, NewEndPoint, ServeAsync, options, _logger, Time);
        await server.BindAsync(CancellationToken.None);
        await using var first = await DialAsync(server, "192.0.2.1", "yes");
        await using var second = await DialAsync(server, "192.0.2.2", "yes");
        await using (await DialAsync(server, "192.0.2.1", "no"))
        {
            Assert.Equal(2, limits.Networks);
        }

        await Eventually.TrueAsync(() => limits.Count == 2);

        // The same connection switches to another client, as with repeated XCLIENT commands.
        await first.SendLineAsync("192.0.2.3");
        await first.ExpectAsync("yes");
        await using var third = await DialAsync(server, "192.0.2.1", "yes");
        await first.DisposeAsync();
        await second.DisposeAsync();
        await third.DisposeAsync();
        await Eventually.TrueAsync(() => limits.Count == 0);
        Assert.Equal(0, limits.Networks);

        // The caller of TrySpeakFor counts refusals itself.
        Assert.Equal(0, refused);
    }

    private static async Task ServeAsync(ServedConnection served, CancellationToken stop)
    {
        var peer = new DialogueClient(served.Connection);
        while (await peer.ReadLineAsync() is { } address)
        {
            await peer.SendLineAsync(served.TrySpeakFor(new IPEndPoint(IPAddress.Parse(address), 1)) ? "yes" : "no");
        }
    }

    private static async Task<string> ReceiveAsync(DialogueClient peer, int octets)
    {
        var buffer = new byte[octets];
        var length = 0;
        while (length < octets
            && await peer.Connection.Features.Get<IPrefaceFeature>()!.ReceiveAsync(buffer.AsMemory(length), CancellationToken.None).AsTask()
                .WaitAsync(Patience) is > 0 and var read)
        {
            length += read;
        }

        return Encoding.ASCII.GetString(buffer, 0, length);
    }

    private async Task<DialogueClient> DialAsync(ConnectionServer server, string address, string answer)
    {
        var client = new DialogueClient(await Transport.ConnectAsync(server.BoundEndPoint));
        await client.SendLineAsync(address);
        await client.ExpectAsync(answer);
        return client;
    }
}
