using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailProxy.Http.Hosting;
using MailProxy.Testing;
using MailProxy.Transport.PreLogin;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>Connections whose client has not logged in.</summary>
public sealed class PreLoginTests : HttpTierFixture
{
    private const int KB = 1024;

    private static readonly string Alice = $"Authorization: Basic {Convert.ToBase64String("alice@example.org:secret"u8)}\r\n";

    private readonly List<IDisposable> _clients = [];

    protected override HttpOptions Options { get; } = new() { Listen = "127.0.0.1:0", Tls = true, MaxConnections = 10 };

    // Its clock stands still, so no evicted connection is aborted.
    protected override PreLoginBudget Budget { get; } = new(64 * KB * KB, new FakeTimeProvider());

    public override async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await base.DisposeAsync();
        Budget.Dispose();
    }

    [Fact]
    public async Task Unfinished_headers_are_counted_and_their_eviction_is_answered_with_503()
    {
        var client = await EncryptAsync();
        Assert.StartsWith("HTTP/1.1 404", await AskAsync(client, "/", ""), StringComparison.Ordinal);
        var before = Budget.Used;
        await client.WriteAsync(Encoding.ASCII.GetBytes($"GET /v1/me HTTP/1.1\r\nHost: h\r\nX: {new string('x', 30_000)}\r\n"));
        await Eventually.TrueAsync(() => Budget.Used > before + (60 * KB));

        Budget.EvictAll();

        Assert.StartsWith("HTTP/1.1 503 ", await ReadHeadAsync(client), StringComparison.Ordinal);
        Assert.Equal("", await ReadHeadAsync(client));
    }

    [Fact]
    public async Task A_connection_leaves_the_budget_with_the_right_password_only()
    {
        var (user, guesser) = (await EncryptAsync(), await EncryptAsync());
        Assert.StartsWith("HTTP/1.1 200", await AskAsync(user, "/v1/me", Alice), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 401", await AskAsync(guesser, "/v1/me", "Authorization: Basic YTpi\r\n"), StringComparison.Ordinal);
        await Eventually.TrueAsync(() => Outcomes.Count == 2);

        Budget.EvictAll();

        Assert.Equal("", await ReadHeadAsync(guesser));
        Assert.StartsWith("HTTP/1.1 200", await AskAsync(user, "/v1/me", Alice), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hello_that_announces_128_kB_is_refused_at_once()
    {
        var client = await ConnectAsync();

        await client.WriteAsync((byte[])[22, 3, 1, 0, 6, 1, 1, 255, 255, 3, 3]);

        Assert.Equal("", await ReadHeadAsync(client));
    }

    [Fact]
    public async Task One_address_cannot_take_all_connections_from_the_others()
    {
        var flood = new List<Stream>();
        for (var number = 0; number < 10; number++)
        {
            flood.Add(await EncryptAsync());
        }

        Assert.Equal("", await ReadHeadAsync(await ConnectAsync()));

        Assert.StartsWith("HTTP/1.1 200", await AskAsync(await EncryptAsync("127.0.0.2"), "/v1/me", Alice), StringComparison.Ordinal);
        Assert.Equal("", await ReadHeadAsync(flood[0]));
    }

    [Fact]
    public async Task Compressed_headers_count_with_their_full_size_also_after_their_requests()
    {
        var client = await EncryptAsync(protocol: SslApplicationProtocol.Http2);

        // RFC 7541: GET https://h/, and a field of 3,000 octets that enters the table, or eight references to it.
        byte[] request = [0x82, 0x87, 0x84, 1, 1, (byte)'h'];
        byte[] large = [0x40, 1, (byte)'x', 0x7F, 0xB9, 0x16, .. Enumerable.Repeat((byte)'x', 3_000)];
        var streams = Enumerable.Range(0, 50).SelectMany(
            number => Frame(1, 5, 1 + (2 * number), [.. request, .. number == 0 ? large : Enumerable.Repeat((byte)0xBE, 8)]));
        await client.WriteAsync((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(4, 0, 0, []), .. streams]);

        // The answer to the last stream has its number.
        for (var header = new byte[9]; header[8] != 99; await client.ReadExactlyAsync(new byte[(header[1] << 8) + header[2]]))
        {
            await client.ReadExactlyAsync(header).AsTask().WaitAsync(Patience);
        }

        Assert.InRange(Budget.Used, 49 * 48_000, 5 * KB * KB);
    }

    [Fact]
    public void Streams_are_counted_however_their_frames_are_cut()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var types = random.GetItems<byte>([0, 1, 1, 9], random.Next(20));
            byte[] octets = [.. new byte[24], .. types.SelectMany(type => Frame(type, 1, 1, [.. Enumerable.Repeat((byte)1, random.Next(600))]))];
            var streams = new Http2Streams();

            Assert.Equal(types.Count(type => type == 1), octets.Chunk(random.Next(1, 700)).Sum(piece => streams.Count(new ReadOnlySequence<byte>(piece))));
        }
    }

    private static byte[] Frame(byte type, byte flags, int stream, byte[] content) =>
        [0, (byte)(content.Length >> 8), (byte)(content.Length & 255), type, flags, 0, 0, 0, (byte)stream, .. content];

    private static async Task<string> AskAsync(Stream client, string path, string headers)
    {
        await client.WriteAsync(Encoding.ASCII.GetBytes($"HEAD {path} HTTP/1.1\r\nHost: h\r\n{headers}\r\n"));
        return await ReadHeadAsync(client);
    }

    // Returns an empty text if the connection has ended.
    private static async Task<string> ReadHeadAsync(Stream client)
    {
        var (head, octet) = ("", new byte[1]);
        try
        {
            while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal) && await client.ReadAsync(octet).AsTask().WaitAsync(Patience) == 1)
            {
                head += (char)octet[0];
            }
        }
        catch (IOException)
        {
            // It was reset.
        }

        return head;
    }

    private async Task<Stream> ConnectAsync(string from = "127.0.0.1")
    {
        var socket = new TcpClient(new IPEndPoint(IPAddress.Parse(from), 0));
        _clients.Add(socket);
        await socket.ConnectAsync(Tier.UserEndPoint!);
        return socket.GetStream();
    }

    private async Task<Stream> EncryptAsync(string from = "127.0.0.1", SslApplicationProtocol? protocol = null)
    {
        var tls = new SslStream(await ConnectAsync(from));
        _clients.Add(tls);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            ApplicationProtocols = [protocol ?? SslApplicationProtocol.Http11],
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { Authority.Issuer.Root },
            },
        }).WaitAsync(Patience);
        return tls;
    }
}
