using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>CRLs in the files of CAs, at a real node.</summary>
public sealed class CrlTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();
    private readonly X509Certificate2 _ann;
    private readonly X509Certificate2 _bob;

    public CrlTests()
    {
        (_ann, _bob) = (_authority.Client("ann"), _authority.Client("bob"));
        var own = _authority.Server();
        File.WriteAllText(_folder.File("tls.pem"), $"{own.ExportCertificatePem()}\n{own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        File.WriteAllText(Authorities, _authority.PemRevoking());
    }

    private string Authorities => _folder.File("ca.pem");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_revoked_operator_loses_kept_alive_connections_and_streams_and_gets_no_new_ones()
    {
        var port = HeldPort.Take();
        await using var proxy = await SmallProxy.StartWithAsync(
            await SmallProxy.ConfigureAsync(_folder, "auto", 143), $"Admin:Port={port}", "Admin:Certificate=tls.pem", "Admin:ClientAuthorities=ca.pem");
        using var ann = ClientOf(_ann, port);
        using var bob = ClientOf(_bob, port);
        using var trace = await ann.GetAsync("/v1/trace?client=192.0.2.1&seconds=600", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, trace.StatusCode);
        Assert.Contains("small", await ann.GetStringAsync("/v1/node"), StringComparison.Ordinal);

        await File.WriteAllTextAsync(Authorities, _authority.PemRevoking(_ann));
        (await bob.PostAsync("/v1/reload", null)).EnsureSuccessStatusCode();

        await Assert.ThrowsAsync<HttpRequestException>(() => trace.Content.ReadAsStringAsync().WaitAsync(Patience));
        await Assert.ThrowsAsync<HttpRequestException>(() => ann.GetStringAsync("/v1/node"));
        await Assert.ThrowsAsync<HttpRequestException>(() => ann.GetStringAsync("/console"));
        Assert.Contains("small", await bob.GetStringAsync("/v1/node"), StringComparison.Ordinal);
        await proxy.Process.SeeAsync("refused: its certificate was revoked (CN=ann");
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("portable")]
    public async Task A_revoked_user_loses_sessions_connections_that_have_not_logged_in_and_HTTPS(string transport)
    {
        using var store = new TcpListener(IPAddress.Loopback, 0);
        store.Start();
        var (https, admin) = (HeldPort.Take(), HeldPort.Take());
        await using var proxy = await SmallProxy.StartWithAsync(
            await SmallProxy.ConfigureAsync(_folder, transport, ((IPEndPoint)store.LocalEndpoint).Port), "Listeners:0:Tls=implicit", "Tls:Certificate=tls.pem",
            "Tls:ClientAuthorities=ca.pem", "Tls:RequireClientCertificate=true", $"Http:Listen=127.0.0.1:{https}", "Http:Tls=true",
            $"Admin:Port={admin}", "Admin:Certificate=tls.pem", "Admin:ClientAuthorities=ca.pem");
        using var waiting = await ConnectAsync(_ann, proxy.Port);
        using var session = await ConnectAsync(_ann, proxy.Port);
        await session.BaseStream.WriteAsync("a LOGIN ann@example.org secret\r\n"u8.ToArray());
        using var atStore = await AcceptLoginAsync(store);
        Assert.StartsWith("a OK", await session.ReadLineAsync().WaitAsync(Patience), StringComparison.Ordinal);
        using var ann = ClientOf(_ann, https);
        using var nobody = ClientOf(null, https);
        Assert.Equal(HttpStatusCode.NotFound, (await ann.GetAsync("/")).StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => nobody.GetAsync("/"));

        await File.WriteAllTextAsync(Authorities, _authority.PemRevoking(_ann));
        using var bob = ClientOf(_bob, admin);
        (await bob.PostAsync("/v1/reload", null)).EnsureSuccessStatusCode();

        Assert.Null(await ReadOrEndAsync(waiting));
        Assert.Null(await ReadOrEndAsync(session));
        Assert.Null(await ReadOrEndAsync(atStore));
        await Assert.ThrowsAsync<HttpRequestException>(() => ann.GetAsync("/"));
        using var other = await ConnectAsync(_bob, proxy.Port);
    }

    [Theory]
    [InlineData("Stores:Tls:Authorities")]
    [InlineData("Stores:Access:0:Authorities")]
    [InlineData("Relay:Authorities")]
    [InlineData("Admin:Authorities")]
    [InlineData("Acme:Authorities")]
    [InlineData("Consul:CaFile")]
    [InlineData("Consul:CaPath", "FOLDER")]
    [InlineData("Directory:Ldap:Authorities")]
    [InlineData("Directory:HttpAuth:Authorities")]
    [InlineData("Directory:Chain:0:OAuth:Authorities")]
    [InlineData("Directory:Sql:ConnectionString", "Host=db;Root Certificate=FOLDER/ca.pem")]
    public void A_proxy_refuses_a_CRL_that_it_would_not_apply(string setting, string value = "ca.pem") => AssertRefused<ProxyConfig>(setting, value);

    [Theory]
    [InlineData("Tls:ClientAuthorities")]
    [InlineData("Moves:Authorities")]
    [InlineData("Consul:CaFile")]
    public void A_store_refuses_each_CRL(string setting) => AssertRefused<StoreConfig>(setting, "ca.pem");

    [Theory]
    [InlineData("Tls")]
    [InlineData("Admin")]
    public void Check_warns_before_a_CRL_expires(string section)
    {
        var (root, now) = (_authority.Issuer.Root, DateTimeOffset.UtcNow);
        File.WriteAllText(Authorities, $"{root.ExportCertificatePem()}\n{TestCrl.Of(root, [], now.AddDays(-28), now.AddDays(2))}");
        File.WriteAllText(_folder.File("node.json"), "{}");
        var config = ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(_folder.File("node.json"), [$"{section}:ClientAuthorities=ca.pem"]);

        Assert.StartsWith(
            $"{section}:ClientAuthorities: in '{Authorities}', the CRL of CN=Test CA expires at", Assert.Single(CertificateReview.Find(config, now)),
            StringComparison.Ordinal);
    }

    private static async Task<string?> ReadOrEndAsync(StreamReader peer)
    {
        try
        {
            return await peer.ReadLineAsync().WaitAsync(Patience);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static async Task<StreamReader> AcceptLoginAsync(TcpListener store)
    {
        var proxy = new StreamReader(new NetworkStream(await store.AcceptSocketAsync().WaitAsync(Patience), ownsSocket: true));
        await proxy.BaseStream.WriteAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] ready\r\n"u8.ToArray());
        var tag = (await proxy.ReadLineAsync().WaitAsync(Patience))!.Split(' ')[0];
        await proxy.BaseStream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"{tag} OK [CAPABILITY IMAP4rev1] in\r\n"));
        return proxy;
    }

    private void AssertRefused<T>(string setting, string value)
        where T : class, INodeConfig, new()
    {
        File.WriteAllText(_folder.File("node.json"), """{ "Listeners": [ { "Protocol": "imap", "Port": 0, "Tls": "implicit" } ] }""");
        string[] settings = [$"{setting}={value.Replace("FOLDER", _folder.Path, StringComparison.Ordinal)}"];

        var refusal = Assert.Throws<InvalidConfigurationException>(() => ConfigurationLoader.Load<T>(_folder.File("node.json"), settings));

        Assert.Single(refusal.Errors, error => error.Contains($"{setting}: '{Authorities}' has a CRL, which would not be applied", StringComparison.Ordinal));
    }

    private SslClientAuthenticationOptions TlsOf(X509Certificate2? certificate) => new()
    {
        TargetHost = "localhost",
        ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
        CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { _authority.Issuer.Root },
        },
    };

    private HttpClient ClientOf(X509Certificate2? certificate, int port) =>
        new(new SocketsHttpHandler { SslOptions = TlsOf(certificate), UseProxy = false }) { BaseAddress = new Uri($"https://127.0.0.1:{port}") };

    private async Task<StreamReader> ConnectAsync(X509Certificate2 certificate, int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, port);
        var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await tls.AuthenticateAsClientAsync(TlsOf(certificate));
        var reader = new StreamReader(tls);
        Assert.StartsWith("* OK", await reader.ReadLineAsync().WaitAsync(Patience), StringComparison.Ordinal);
        return reader;
    }
}
