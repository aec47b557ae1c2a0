using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Runs Consul, two stores with a web service, and a proxy that serves HTTPS for example.org.</summary>
internal sealed class WebProxy : IAsyncDisposable
{
    public const string User = "alice@example.org";

    private readonly HttpClient _http = new();
    private readonly EmbeddedConsulAgent _consul;
    private readonly TestAuthority _authority = new();
    private MailProxyProcess? _process;

    private WebProxy(EmbeddedConsulAgent consul) => _consul = consul;

    public int Port { get; private set; }

    public MailProxyProcess Process => _process!;

    /// <summary>Starts everything. The user is at store-1.</summary>
    /// <param name="folder">The folder to which the CA's certificate, <c>ca.pem</c>, is written.</param>
    /// <param name="login">How the proxy logs in at the stores.</param>
    /// <param name="web">The ports of the two stores' web services.</param>
    public static async Task<WebProxy> StartAsync(TempDirectory folder, string login, params int[] web)
    {
        var proxy = new WebProxy(await EmbeddedConsulAgent.StartAsync(
            new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None));
        foreach (var (number, port) in web.Index())
        {
            await proxy.RegisterAsync($"store-{number + 1}", login, port);
        }

        await proxy.PinAsync("store-1");
        await proxy.ServeAsync(folder);
        return proxy;
    }

    /// <summary>Routes the user to a store by writing the user's key in Consul, as an operator would.</summary>
    public async Task PinAsync(string store)
    {
        using var answer = await _http.PutAsync(new Uri($"{_consul.Address}/v1/kv/mailproxy/users/{User}"), new StringContent(store));
        Assert.True(answer.IsSuccessStatusCode);
    }

    /// <summary>Routes the user to another store, and waits until the proxy uses that store.</summary>
    /// <param name="client">The client that sends the user's requests.</param>
    public async Task MoveAsync(string store, HttpClient client)
    {
        await PinAsync(store);
        await Eventually.TrueAsync(async () =>
        {
            if (Process.CountOf($"{User} -> {store} ") > 0)
            {
                return true;
            }

            try
            {
                using var answer = await client.GetAsync(new Uri("https://example.org/"));
            }
            catch (HttpRequestException)
            {
                // The move aborts a request that is still running at the old store.
            }

            return false;
        });
    }

    /// <summary>Returns a client that connects to this proxy for example.org. The tests have no DNS server.</summary>
    public HttpClient Connect() => new(new SocketsHttpHandler
    {
        Credentials = new CredentialCache { { new Uri("https://example.org"), "Basic", new NetworkCredential(User, "secret") } },
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { _authority.Issuer.Root },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        },
        ConnectCallback = async (context, cancellationToken) =>
        {
            Assert.Equal(("example.org", 443), (context.DnsEndPoint.Host, context.DnsEndPoint.Port));
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(IPAddress.Loopback, Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    public async ValueTask DisposeAsync()
    {
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _consul.DisposeAsync();
        _http.Dispose();
    }

    private async Task RegisterAsync(string id, string login, int port)
    {
        var meta = new Dictionary<string, string> { ["http"] = port.ToString(CultureInfo.InvariantCulture), ["login"] = login, ["tls"] = "none" };
        using var answer = await _http.PutAsJsonAsync(
            new Uri($"{_consul.Address}/v1/agent/service/register"),
            new Dictionary<string, object> { ["ID"] = id, ["Name"] = "mail-store", ["Address"] = "127.0.0.1", ["Meta"] = meta });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task ServeAsync(TempDirectory folder)
    {
        using var certificate = _authority.Server("example.org");
        await File.WriteAllTextAsync(folder.File("ca.pem"), _authority.Issuer.Root.ExportCertificatePem());
        await File.WriteAllTextAsync(folder.File("tls.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(folder.File("tls.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(folder.File("master"), "secret\n");
        await File.WriteAllTextAsync(folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name = "proxy-1", HostName = "example.org" },
            ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" } },
            ["Authentication"] = new { ClearText = "loopback" },
            ["Tls"] = new { Certificate = "tls.crt", Key = "tls.key" },
            ["Directory"] = new { Provider = "static", Static = new { Password = "{PLAIN}secret", Domains = new[] { "example.org" } } },
            ["Consul"] = new { Address = _consul.Endpoint.ToString() },
            ["Stores"] = new { Login = "master", MasterUser = "proxy", MasterPasswordFile = "master" },
            ["Http"] = new { Listen = "127.0.0.1:0", Tls = true, Paths = new[] { "/" }, UserHeader = "X-Remote-User" },
        }));
        _process = MailProxyProcess.Start("proxy", "--config", folder.File("proxy.json"));
        var line = await _process.SeeAsync(" serves ");
        Port = int.Parse(line[line.IndexOf("http 127.0.0.1:", StringComparison.Ordinal)..].Split(':', ',', ' ')[2], CultureInfo.InvariantCulture);
    }
}
