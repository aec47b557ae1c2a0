using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>Servers and clients send all certificates of their file, in the file's order, although their machine trusts a root in the middle of it.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ChainTests : IAsyncLifetime
{
    // The new root comes signed by the old one. The file also has the old root, and a certificate that does not belong to the chain.
    private static readonly string[] Chain = ["CN=localhost", "CN=Issuing", "CN=New", "CN=Stray", "CN=Old"];

    private readonly OpenSslFolder _files = new();
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    private int Port => ((IPEndPoint)_server.LocalEndpoint).Port;

    public async ValueTask InitializeAsync()
    {
        _server.Start();
        await _files.RunAsync("""
            issue old ec Old; issue new ec New; issue stray ec Stray; issue issuing ec Issuing '' -CA new.crt -CAkey new.key
            openssl req -x509 -key new.key -subj /CN=New -CA old.crt -CAkey old.key -out cross.crt
            issue own ec localhost issuing; cat cross.crt stray.crt old.crt >> own.crt; cat old.crt new.crt > system.pem
            issue peer ec peer '' -addext subjectAltName=IP:127.0.0.1; openssl rand -hex 32 > admin.token
            """);
    }

    public ValueTask DisposeAsync()
    {
        _server.Dispose();
        _files.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("portable")]
    public async Task Listeners_send_the_chain(string transport)
    {
        var (https, admin) = (HeldPort.Take(), HeldPort.Take());
        await using var proxy = await StartAsync(
            transport, "Listeners:0:Tls=implicit", "Tls:Certificate=own.crt", "Tls:Key=own.key", $"Http:Listen=127.0.0.1:{https}", "Http:Tls=true",
            $"Admin:Port={admin}", "Admin:TokenFile=admin.token", "Admin:Certificate=own.crt", "Admin:Key=own.key", $"Admin:Url=https://localhost:{admin}");
        foreach (var port in new[] { proxy.Port, https, admin })
        {
            X509Certificate2Collection sent = [];
            var seen = await _files.ConnectAsync(port, "-showcerts -CAfile old.crt");
            sent.ImportFromPem(seen);
            Assert.Equal(Chain, sent.Select(one => one.Subject));
            Assert.Contains("Verification: OK", seen, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("auto", "Stores:Tls", "Routing:Stores:0:Tls=implicit")]
    [InlineData("portable", "Stores:Tls", "Routing:Stores:0:Tls=implicit")]
    [InlineData("auto", "Directory:HttpAuth", "Directory:Provider=http Directory:HttpAuth:Urls:0=https://127.0.0.1:PORT/auth")]
    public async Task A_login_sends_the_chain(string transport, string section, string settings)
    {
        await using var proxy = await StartAsync(
            transport, [.. Filled(settings), $"{section}:Authorities=peer.crt", $"{section}:ClientCertificate=own.crt", $"{section}:ClientKey=own.key"]);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, proxy.Port, TestContext.Current.CancellationToken);
        await client.GetStream().WriteAsync("a LOGIN alice@example.org secret\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        Assert.Equal(Chain, await ReceivedAsync());
    }

    [Theory]
    [InlineData("Routing:Mode=consul Consul:Address=https://127.0.0.1:PORT Consul:CaFile=peer.crt Consul:ClientCertificate=own.crt Consul:ClientKey=own.key")]
    [InlineData("Admin:Port=PORT Admin:Url=https://127.0.0.1:PORT Admin:TokenFile=admin.token Admin:Certificate=peer.crt Admin:Key=peer.key"
        + " Admin:Authorities=peer.crt Admin:OperatorCertificate=own.crt Admin:OperatorKey=own.key")]
    public async Task A_command_sends_the_chain(string settings)
    {
        var file = await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1);
        if (settings.StartsWith("Routing", StringComparison.Ordinal))
        {
            await _files.RunAsync("""sed -i 's/"Stores":\[[^]]*\]/"Stores":[]/' proxy.json""");
        }

        await using var command = MailProxyProcess.StartWithin(Trusting([]), ["proxies", "--config", file, .. Sets(Filled(settings))]);
        Assert.Equal(Chain, await ReceivedAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_store_sends_the_chain_for_moves_and_pairs(bool hasOwnSetting)
    {
        var (certificate, key) = (_files.File("own.crt"), _files.File("own.key"));
        var config = hasOwnSetting
            ? new StoreConfig { Moves = { ClientCertificate = certificate, ClientKey = key } }
            : new StoreConfig { Tls = { Certificate = certificate, Key = key } };
        config.Moves.Authorities = _files.File("peer.crt");
        using var client = StoreClients.MoveClient(config);
        var asking = client.GetAsync(new Uri($"https://127.0.0.1:{Port}/"), TestContext.Current.CancellationToken);
        Assert.Equal(Chain, await ReceivedAsync());
        _server.Stop();
        await Assert.ThrowsAsync<HttpRequestException>(() => asking);
    }

    private static IEnumerable<string> Sets(string[] settings) => settings.SelectMany(setting => new[] { "--set", setting });

    private string[] Filled(string settings) => settings.Replace("PORT", $"{Port}", StringComparison.Ordinal).Split(' ');

    private string[] Trusting(string[] settings) =>
        ["env", $"SSL_CERT_FILE={_files.File("system.pem")}", .. settings.Select(setting => $"MAILPROXY__{setting.Split('=')[0].Replace(":", "__", StringComparison.Ordinal)}={setting.Split('=')[1]}")];

    private async Task<SmallProxy> StartAsync(string transport, params string[] settings) =>
        await SmallProxy.StartAsync(await SmallProxy.ConfigureAsync(_files.Folder, transport, Port), Trusting(settings));

    // A proxy also opens connections without sending anything, to see whether a service is up.
    private async Task<TcpClient> AcceptAsync(CancellationToken stop)
    {
        while (true)
        {
            var accepted = await _server.AcceptTcpClientAsync(stop);
            if (await accepted.Client.ReceiveAsync(new byte[1], SocketFlags.Peek, stop) > 0)
            {
                return accepted;
            }

            accepted.Dispose();
        }
    }

    // Returns the subjects of the certificates that the next client sends.
    private async Task<string[]> ReceivedAsync()
    {
        string[] subjects = [];
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var accepted = await AcceptAsync(limit.Token);
        await using var tls = new SslStream(accepted.GetStream());
        using var own = X509Certificate2.CreateFromPemFile(_files.File("peer.crt"), _files.File("peer.key"));
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificate = own,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                subjects = [certificate!.Subject, .. chain!.ChainPolicy.ExtraStore.Select(one => one.Subject)];
                return subjects.Length > 0;
            },
        };
        await tls.AuthenticateAsServerAsync(options, limit.Token);
        return subjects;
    }
}
