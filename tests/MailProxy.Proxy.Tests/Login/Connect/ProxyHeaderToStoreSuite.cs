using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Text;
using MailProxy.Directory;
using MailProxy.Protocols;
using MailProxy.Protocols.ProxyHeader;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>Stores that require a PROXY header. These tests need sockets, because a peer can be trusted only if it has an IP address.</summary>
public abstract class ProxyHeaderToStoreSuite(RigTransport on)
{
    private const string Alice = "alice@example.org";

    [Theory]
    [InlineData("192.0.2.7", "203.0.113.5")]
    [InlineData("2001:db8::7", "2001:db8::5")]
    public async Task A_login_tells_the_store_its_client(string client, string local)
    {
        await using var rig = Rig();
        var header = await LogInAsync(rig, client, local);
        Assert.Equal((new IPEndPoint(IPAddress.Parse(client), 52011), new IPEndPoint(IPAddress.Parse(local), 143)), (header.Source, header.Destination));
        Assert.Null(header.Tls);
    }

    [Fact]
    public async Task Without_leave_to_tell_the_address_the_header_names_nobody()
    {
        await using var rig = Rig();
        rig.Stores.TellClientAddress = false;
        Assert.True((await LogInAsync(rig, "192.0.2.7", "203.0.113.5")).IsLocal);
    }

    [Fact]
    public async Task Connections_for_the_messages_of_many_clients_name_none()
    {
        await using var rig = Rig();
        await using var store = await rig.StoreAsync("store-1", 24);
        var client = await ConnectAsync(rig, MailProtocol.Mx, "192.0.2.7", "203.0.113.5");
        await client.ExpectAsync("220 *");
        await client.SendAsync("EHLO mx.example.net\r\nMAIL FROM:<me@example.net>\r\n");
        await client.ExpectUntilAsync("250 2.1.0 *");
        await client.SendLineAsync($"RCPT TO:<{Alice}>");
        var proxy = await store.AcceptOneAsync();
        Assert.True((await ReadHeaderAsync(proxy)).IsLocal);
        await proxy.SendLineAsync("220 store LMTP");
        await proxy.ExpectAsync("LHLO mail.example.org");
    }

    [Fact]
    public async Task Probes_name_no_client()
    {
        await using var rig = Rig();
        await using var store = await rig.StoreAsync("store-1", 143);
        await ConnectAsync(rig, MailProtocol.Imap, "192.0.2.7", "203.0.113.5");
        var look = rig.Node.LookAtStoreAsync(new DirectoryUser(Alice, "store-1", new Dictionary<string, string>()), MailProtocol.Imap, CancellationToken.None);
        var probe = await store.AcceptOneAsync();
        Assert.True((await ReadHeaderAsync(probe)).IsLocal);
        await probe.SendLineAsync("* OK [CAPABILITY IMAP4rev1 AUTH=PLAIN] store");
        await probe.ExpectAsync("P LOGOUT");
        Assert.Null(Assert.Single(await look).Problem);
    }

    private ProxyRig Rig()
    {
        var rig = new ProxyRig(on) { ProxyHeader = ProxyHeaderMode.Required, TrustedPeers = ["127.0.0.0/8"] };
        rig.Router.ProxyHeader = StoreProxyHeader.V2;
        return rig;
    }

    private static async Task<DialogueClient> ConnectAsync(ProxyRig rig, MailProtocol protocol, string client, string local)
    {
        var connected = await rig.ConnectAsync(protocol);
        await connected.SendAsync($"PROXY TCP{(client.Contains(':', StringComparison.Ordinal) ? 6 : 4)} {client} {local} 52011 143\r\n");
        return connected;
    }

    // Runs the whole login, so that the octets after the header are checked too.
    private static async Task<ForwardedConnection> LogInAsync(ProxyRig rig, string address, string local)
    {
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await ConnectAsync(rig, MailProtocol.Imap, address, local);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync($"a LOGIN {Alice} secret");
        var proxy = await store.AcceptOneAsync();
        var header = await ReadHeaderAsync(proxy);
        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await proxy.ExpectAsync("L AUTHENTICATE PLAIN *");
        await proxy.SendLineAsync("L OK [CAPABILITY IMAP4rev1] in");
        await client.ExpectAsync("a OK *");
        return header;
    }

    private static async Task<ForwardedConnection> ReadHeaderAsync(DialogueClient proxy)
    {
        // proxy-protocol.txt 2.2: the fixed part has 16 octets. Its last two octets give the length of the rest.
        var start = Encoding.Latin1.GetBytes(await proxy.ReadAsync(16));
        var rest = Encoding.Latin1.GetBytes(await proxy.ReadAsync(BinaryPrimitives.ReadUInt16BigEndian(start.AsSpan(14))));
        Assert.Equal(ReadStatus.Done, ProxyHeaderReader.TryRead(new ReadOnlySequence<byte>([.. start, .. rest]), out var forwarded, out _));
        return forwarded!;
    }
}
