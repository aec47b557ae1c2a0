using System.Buffers;
using System.Net;
using System.Text;
using MailProxy.Protocols.ProxyHeader;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Accept;

/// <summary>
/// A load balancer in front of a listener. These tests need sockets, because peers on the memory transport have no address that could be trusted.
/// </summary>
public abstract class ProxyHeaderSuite(RigTransport on)
{
    private static readonly IPEndPoint Client = new(IPAddress.Parse("192.0.2.7"), 52011);
    private static readonly IPEndPoint Balancer = new(IPAddress.Parse("192.0.2.5"), 143);

    public enum Form
    {
        Text,
        Binary,
    }

    [Theory]
    [InlineData(Form.Text, MailProtocol.Imap, "* OK *")]
    [InlineData(Form.Binary, MailProtocol.Imap, "* OK *")]
    [InlineData(Form.Binary, MailProtocol.Pop3, "+OK *")]
    [InlineData(Form.Text, MailProtocol.Submission, "220 *")]
    [InlineData(Form.Binary, MailProtocol.Mx, "220 *")]
    [InlineData(Form.Text, MailProtocol.Lmtp, "220 *")]
    [InlineData(Form.Binary, MailProtocol.Sieve, "\"IMPLEMENTATION\" *")]
    public async Task Every_protocol_greets_after_the_header_and_knows_the_client(Form form, MailProtocol protocol, string greeting)
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(protocol);
        await client.SendAsync(Header(form));
        await client.ExpectAsync(greeting);
        await client.EndAsync();
        await rig.Log.SeeAsync($"client {Client},");
    }

    [Theory]
    [InlineData(Form.Text)]
    [InlineData(Form.Binary)]
    public async Task Tls_begins_after_the_header_even_when_both_arrive_together(Form form)
    {
        await using var rig = Rig();
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit);

        // The PROXY header and the ClientHello arrive together. The TLS bytes must not be lost or read as part of the header.
        client.Connection.Transport.Output.Write(Octets(form));
        await client.BecomeEncryptedAsync(rig.ClientTls);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        await store.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");
    }

    [Theory]
    [InlineData(Form.Text)]
    [InlineData(Form.Binary)]
    public async Task A_header_may_arrive_byte_by_byte(Form form)
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        foreach (var octet in Header(form))
        {
            await client.SendAsync(octet.ToString());
        }

        await client.ExpectAsync("* OK *");
    }

    [Theory]
    [InlineData("a LOGIN alice@example.org secret\r\n")]
    [InlineData("PROXY TCP4 192.0.2.7 192.0.2.5 52011\r\n")]
    [InlineData("PROXY TCP4 192.0.2.7 192.0.2.5 52011 143\n* a line that makes it longer\r\n")]
    [InlineData("\r\n\r\n\0\r\nQUIT\n\u0031\u0011\0\u000c")]
    public async Task Without_a_valid_header_the_connection_is_closed_and_the_log_says_what_to_do(string sent)
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendAsync(sent);
        await client.ExpectGoneAsync();
        await rig.Log.SeeAsync("proxy_header_missing");
        await rig.Log.SeeAsync(entry => entry.Text.Contains("configure it to send one", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_balancer_that_sends_nothing_is_disconnected_in_time()
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendAsync("PROXY TCP4 ");
        var gone = client.ExpectGoneAsync();
        await Eventually.TrueAsync(() => gone.IsCompleted, between: () => rig.Time.Advance(TimeSpan.FromSeconds(1)));

        await gone;
        await rig.Log.SeeAsync("sent no PROXY protocol header within 5 s");
    }

    [Fact]
    public async Task A_connection_without_data_is_not_an_error()
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.EndAsync();
        await client.ExpectGoneAsync();
        await rig.Log.SeeAsync("ended while Accepting: client_left");
        Assert.DoesNotContain(rig.Log.Entries, entry => entry.Level > Microsoft.Extensions.Logging.LogLevel.Debug);
    }

    [Theory]
    [InlineData("PROXY UNKNOWN\r\n")]
    [InlineData("PROXY UNKNOWN whatever\r\n")]
    [InlineData("\r\n\r\n\0\r\nQUIT\n\u0020\0\0\0")]
    public async Task A_health_check_of_a_balancer_is_greeted_as_the_balancer(string header)
    {
        await using var rig = Rig();
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendAsync(header + "a LOGOUT\r\n");
        await client.ExpectAsync("* OK *");
        await client.ExpectAsync("* BYE *");
        await rig.Log.SeeAsync("logout");
        await rig.Log.SeeAsync(entry => entry.Text.Contains("client 127.0.0.1:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_peer_outside_the_trusted_networks_is_cut_whatever_it_sends()
    {
        await using var rig = Rig();
        rig.TrustedPeers = ["192.0.2.0/24", "2001:db8::/32"];
        try
        {
            await (await rig.ConnectAsync(MailProtocol.Imap)).ExpectGoneAsync();
        }
        catch (System.Net.Sockets.SocketException)
        {
            // The proxy closed the connection before the client's connect call returned.
        }

        await rig.Log.SeeAsync("peer_not_trusted");
    }

    [Fact]
    public async Task With_an_optional_header_untrusted_peers_are_clients()
    {
        await using var rig = Rig();
        rig.ProxyHeader = ProxyHeaderMode.Trusted;
        rig.TrustedPeers = ["192.0.2.0/24"];
        rig.Limits.ConnectionsPerAddress = 1;
        var first = await rig.ConnectAsync(MailProtocol.Imap);
        await first.ExpectAsync("* OK *");
        var second = await rig.ConnectAgainAsync();
        await second.ExpectAsync("* BYE [LIMIT] Too many sessions.");
    }

    [Fact]
    public async Task With_an_optional_header_trusted_peers_must_still_send_it()
    {
        await using var rig = Rig();
        rig.ProxyHeader = ProxyHeaderMode.Trusted;
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendLineAsync("a LOGIN alice secret");
        await client.ExpectGoneAsync();
        await rig.Log.SeeAsync("proxy_header_missing");
    }

    [Fact]
    public async Task Address_limits_count_the_client_and_not_the_balancer()
    {
        await using var rig = Rig();
        rig.Limits.ConnectionsPerAddress = 1;
        var first = await rig.ConnectAsync(MailProtocol.Imap);
        await first.SendAsync(Header(Form.Text));
        await first.ExpectAsync("* OK *");
        var second = await rig.ConnectAgainAsync();
        await second.SendAsync("PROXY TCP4 192.0.2.8 192.0.2.5 52011 143\r\n");
        await second.ExpectAsync("* OK *");
        var third = await rig.ConnectAgainAsync();
        await third.SendAsync(Header(Form.Binary));
        await third.ExpectAsync("* BYE [LIMIT] Too many sessions.");
        await third.ExpectGoneAsync();
        await first.SendLineAsync("a LOGOUT");
        await first.ReadToTheEndAsync();
        await Eventually.TrueAsync(() => rig.Node.Limits.Networks == 1);
        var fourth = await rig.ConnectAgainAsync();
        await fourth.SendAsync(Header(Form.Binary));
        await fourth.ExpectAsync("* OK *");
    }

    [Fact]
    public async Task Tls_that_ended_at_the_balancer_counts_and_is_logged()
    {
        await using var rig = Rig();
        rig.ClearText = ClearTextPolicy.Never;
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        var header = new ArrayBufferWriter<byte>();
        ProxyHeaderWriter.Write(
            header, new ForwardedConnection
            {
                Source = Client,
                Destination = Balancer,
                Tls = new ForwardedTls { Version = "TLSv1.3", Cipher = "TLS_AES_128_GCM_SHA256" }
            });
        await client.SendAsync(Encoding.Latin1.GetString(header.WrittenSpan));
        Assert.DoesNotContain("STARTTLS", await client.ExpectAsync("* OK *"), StringComparison.Ordinal);
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        await (await store.AcceptImapLoginAsync()).DisposeAsync();
        await client.ExpectAsync("a OK *");
        await client.EndAsync();
        await rig.Log.SeeAsync("TLS TLSv1.3 TLS_AES_128_GCM_SHA256 at 127.0.0.1");
    }

    [Fact]
    public async Task The_clients_address_is_in_the_trace_header()
    {
        await using var rig = Rig();
        await using var store = await rig.StoreAsync("store-1", 24);
        var client = await rig.ConnectAsync(MailProtocol.Mx);
        await client.SendAsync("PROXY TCP6 2001:db8::7 2001:db8::5 52011 25\r\n");
        await client.ExpectAsync("220 *");
        await client.SendAsync("EHLO mx.example.net\r\nMAIL FROM:<me@example.net>\r\n");
        await client.ExpectUntilAsync("250 2.1.0 *");
        await client.SendLineAsync("RCPT TO:<alice@example.org>");
        var proxy = await store.AcceptLmtpAsync();
        await proxy.TakeRecipientAsync("alice@example.org");
        await client.ExpectAsync("250 *");
        await client.SendLineAsync("DATA");
        var data = proxy.TakeDataAsync();
        await client.ExpectAsync("354 *");
        await client.SendAsync("Subject: x\r\n\r\n.\r\n");
        Assert.Contains("Received: from mx.example.net ([IPv6:2001:db8::7])", await data);
        await proxy.SendLineAsync("250 2.0.0 OK");
        await client.ExpectAsync("250 *");
    }

    [Theory]
    [InlineData("127.0.0.1", ProxyHeaderMode.Required, true)]
    [InlineData("127.0.0.1", ProxyHeaderMode.Off, true)]
    [InlineData("192.0.2.7", ProxyHeaderMode.Trusted, false)]
    [InlineData("192.0.2.7", ProxyHeaderMode.Off, false)]
    public async Task Terminated_tls_allows_passwords_only_from_trusted_peers_of_that_listener(string trusted, ProxyHeaderMode mode, bool isAllowed)
    {
        await using var rig = new ProxyRig(on) { ProxyHeader = mode, TrustedPeers = [trusted], TlsTerminated = true, ClearText = ClearTextPolicy.Never };
        await PolicyStore.StartAsync(rig, 143);
        var header = mode == ProxyHeaderMode.Required ? Header(Form.Text) : "";
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendLineAsync($"{header}i ID (\"x-originating-ip\" \"192.0.2.7\")\r\na LOGIN alice@example.org secret");
        Assert.Equal(isAllowed, !(await client.ExpectAsync("* OK *")).Contains("STARTTLS", StringComparison.Ordinal));
        await client.ExpectUntilAsync(isAllowed ? "a OK *" : "a NO [PRIVACYREQUIRED] *");

        rig.TlsTerminated = false;
        var other = await rig.ConnectAsync(MailProtocol.Imap);
        await other.SendLineAsync($"{header}a LOGIN alice@example.org secret");
        await other.ExpectUntilAsync("a NO [PRIVACYREQUIRED] *");
    }

    [Theory]
    [InlineData(Form.Text, MailProtocol.Imap, 0), InlineData(Form.Binary, MailProtocol.Imap, 0)]
    [InlineData(Form.Binary, MailProtocol.Pop3, 0), InlineData(Form.Binary, MailProtocol.Sieve, 0)]
    [InlineData(Form.Text, MailProtocol.Submission, 0), InlineData(Form.Text, MailProtocol.Lmtp, 0)]
    [InlineData(Form.Binary, MailProtocol.Mx, 0), InlineData(Form.Text, MailProtocol.Mx, 5)]
    public async Task A_header_that_is_not_expected_ends_the_session_and_is_named_in_the_log(Form form, MailProtocol protocol, int greetingDelay)
    {
        await using var rig = new ProxyRig(on);
        rig.Limits.GreetingDelay = TimeSpan.FromSeconds(greetingDelay);
        var client = await rig.ConnectAsync(protocol);

        await client.SendAsync(Header(form));

        await client.ExpectUntilAsync("*This port expects no PROXY protocol header*");
        await rig.Log.SeeAsync("127.0.0.1 sent a PROXY protocol header, which this listener does not expect");
    }

    [Theory, InlineData(Form.Text), InlineData(Form.Binary)]
    public async Task A_header_in_place_of_a_tls_handshake_is_named_in_the_log(Form form)
    {
        await using var rig = new ProxyRig(on);
        var client = await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit);

        await client.SendAsync(Header(form));

        await rig.Log.SeeAsync("got no TLS: it sent a PROXY protocol header");
    }

    [Fact]
    public async Task An_imap_tag_may_be_the_word_proxy()
    {
        await using var rig = new ProxyRig(on);
        var client = await rig.GreetAsync(MailProtocol.Imap);
        await client.SendLineAsync("PROXY NOOP");
        await client.ExpectAsync("PROXY OK *");
    }

    private ProxyRig Rig() => new(on) { ProxyHeader = ProxyHeaderMode.Required, TrustedPeers = ["127.0.0.0/8"] };

    private static string Header(Form form) => Encoding.Latin1.GetString(Octets(form));

    private static byte[] Octets(Form form)
    {
        if (form == Form.Text)
        {
            return Encoding.ASCII.GetBytes($"PROXY TCP4 {Client.Address} {Balancer.Address} {Client.Port} {Balancer.Port}\r\n");
        }

        var header = new ArrayBufferWriter<byte>();
        ProxyHeaderWriter.Write(header, new ForwardedConnection { Source = Client, Destination = Balancer });
        return header.WrittenSpan.ToArray();
    }
}
