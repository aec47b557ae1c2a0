using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.HaProxy;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>
/// The cluster that results from following the documentation. deploy/haproxy/haproxy.cfg is in front of two proxies, configured by config/proxy.json and
/// config/proxy-dovecot.json. Behind them is the Dovecot of docs/dovecot.md. The test changes only names, addresses, ports and certificates.
/// </summary>
public sealed partial class ShippedCluster : IAsyncLifetime, IMailCluster
{
    private const string OnlyForRoot = "    chroot /var/lib/haproxy\n    user haproxy\n    group haproxy\n";

    /// <summary>Each proxy has its own address, because HAProxy sends all health checks to the same port.</summary>
    private static readonly string[] Addresses = ["127.0.2.11", "127.0.2.12"];

    private readonly TempDirectory _folder = new();
    private EmbeddedConsulAgent? _agent;
    private int _base;

    /// <summary>The users of the directory. Each has the password <c>secret</c>.</summary>
    internal static readonly string[] Users = ["alice@example.org", "o'brien@example.org", "bob@example.org", "bob+shop@example.org", "carol@example.org"];

    /// <summary>The store, or null if this machine cannot run the documentation's commands.</summary>
    internal DovecotServer? Dovecot { get; private set; }

    internal IReadOnlyList<MailProxyProcess> Proxies { get; private set; } = [];

    internal HaProxyProcess? Balancer { get; private set; }

    public string Authority => _folder.File("stores-ca.pem");

    /// <summary>Returns the port that the load balancer uses in place of a standard port.</summary>
    public int Port(int standard) => _base + standard;

    /// <summary>Returns the first proxy's endpoint for a standard port, to bypass the load balancer.</summary>
    internal IPEndPoint PastTheBalancer(int standard) => new(IPAddress.Parse(Addresses[0]), Port(standard));

    public async ValueTask InitializeAsync()
    {
        if (!Programs.Has("haproxy") || !Programs.Has("dovecot") || !await Namespaces.CanMountAsync())
        {
            return;
        }

        _base = PortBase.Find();
        var authority = new TestAuthority();
        await WriteFilesAsync(authority);
        _agent = await EmbeddedConsulAgent.StartAsync(new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        await StartDovecotAsync(authority);
        await RegisterAsync();
        Proxies =
        [
            Start("proxy.json", 0, "--set", "Stores:Login=master", "--set", "Stores:MasterUser=mailproxy", "--set",
                "Stores:MasterPasswordFile=master.password"),
            Start("proxy-dovecot.json", 1),
        ];
        await Task.WhenAll(Proxies.Select(proxy => proxy.SeeAsync(" serves ")));
        Balancer = await HaProxyProcess.StartWithFileAsync(_folder, MapBalancer(ShippedFile.Read("deploy", "haproxy", "haproxy.cfg")));
    }

    public async ValueTask DisposeAsync()
    {
        IAsyncDisposable?[] parts = [Balancer, .. Proxies, Dovecot, _agent];
        foreach (var part in parts)
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        _folder.Dispose();
    }

    private async Task RegisterAsync()
    {
        var config = _folder.File("operator.json");
        await File.WriteAllTextAsync(config, MapProxy(ShippedFile.Read("config", "proxy-dovecot.json"), 0));
        foreach (var line in MapPage(PageBlock.Read("dovecot.md", "In Consul")[0].Text).Trim().Split('\n'))
        {
            await using var command = MailProxyProcess.Start(
                [.. line.Split(' ')[1..], "--config", config, "--set", "Stores:Health:ProbeTimeout=30s"]);
            Assert.True(await command.ExitAsync() == 0, command.Output);
        }
    }

    private MailProxyProcess Start(string example, int index, params string[] more)
    {
        var file = _folder.File(example);
        File.WriteAllText(file, MapProxy(ShippedFile.Read("config", example), index));
        return MailProxyProcess.Start(["proxy", "--config", file, .. more]);
    }

    private async Task WriteFilesAsync(TestAuthority authority)
    {
        await File.WriteAllTextAsync(Authority, authority.Issuer.Root.ExportCertificatePem());
        foreach (var (name, certificate) in new[] { ("tls", authority.Server()), ("proxy-client", authority.Client("proxy")) })
        {
            await File.WriteAllTextAsync(_folder.File(name + ".crt"), certificate.ExportCertificatePem());
            await File.WriteAllTextAsync(_folder.File(name + ".key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }

        await File.WriteAllTextAsync(
            _folder.File("users.json"),
            JsonSerializer.Serialize(new { domains = new[] { "example.org" }, users = Users.Select(name => new { name, password = "{PLAIN}secret" }) }));
    }

    private async Task StartDovecotAsync(TestAuthority authority)
    {
        // Dovecot's unprivileged processes must be able to traverse the folder.
        File.SetUnixFileMode(_folder.Path, (UnixFileMode)0b111_001_001);
        Dovecot = new DovecotServer(new DovecotOptions(_folder.File("dovecot"), Port(9100), DovecotTls.Required)
        {
            Setup = DovecotSetup.ManualWithCommands,

            // As at sites with shared folders.
            Plugins = [DovecotPlugin.Acl],
        });
        await Dovecot.InstallAsync(authority);
        File.Copy(Dovecot.Options.Path("master.password"), _folder.File("master.password"));
    }

    private string MapPage(string text) => text
        .Replace("store-1.example.org", "127.0.0.1", StringComparison.Ordinal)
        .Replace("login=master", $"login=master imap={Port(9143)} pop3={Port(9110)} lmtp={Port(9124)} sieve={Port(9141)}", StringComparison.Ordinal);

    private string MapProxy(string text, int index) => ListenerPort().Replace(text, port => $"\"Port\": {Port(NumberOf(port))},")
        .Replace("\"proxy-1\"", $"\"proxy-{index + 1}\"", StringComparison.Ordinal)
        .Replace("mail.example.org", "localhost", StringComparison.Ordinal)
        .Replace("192.0.2.5", "127.0.0.1", StringComparison.Ordinal)
        .Replace("192.0.2.11:8081", $"{Addresses[index]}:{Port(7081)}", StringComparison.Ordinal)
        .Replace("192.0.2.11:8082", $"{Addresses[index]}:{Port(7082)}", StringComparison.Ordinal)
        .Replace("0.0.0.0:8443", $"{Addresses[index]}:{Port(7080)}", StringComparison.Ordinal)
        .Replace("192.0.2.11", Addresses[index], StringComparison.Ordinal)
        .Replace("0.0.0.0", Addresses[index], StringComparison.Ordinal)
        .Replace("\"127.0.0.1\", \"Port\"", $"\"{Addresses[index]}\", \"Port\"", StringComparison.Ordinal)
        .Replace("127.0.0.1:8500", _agent!.Endpoint.ToString(), StringComparison.Ordinal)
        .Replace("/var/lib/mailproxy/history", _folder.File("history"), StringComparison.Ordinal)
        .Replace("/var/lib/mailproxy/routing.json", _folder.File($"routing-{index}.json"), StringComparison.Ordinal);

    private string MapBalancer(string text) =>
        BalancerPort().Replace(text, port => port.Groups["before"].Value + Port(NumberOf(port)).ToString(CultureInfo.InvariantCulture))
        .Replace("check port 8081", $"check port {Port(7081)}", StringComparison.Ordinal)
        .Replace("agent-port 8082", $"agent-port {Port(7082)}", StringComparison.Ordinal)
        .Replace("bind :", "bind 127.0.0.1:", StringComparison.Ordinal)
        .Replace("127.0.0.1:8404", $"127.0.0.1:{Port(7083)}", StringComparison.Ordinal)
        .Replace(OnlyForRoot, Environment.IsPrivilegedProcess ? OnlyForRoot : "", StringComparison.Ordinal)
        .Replace("maxconn 50000", "maxconn 100", StringComparison.Ordinal)
        .Replace("192.0.2.", "127.0.2.", StringComparison.Ordinal);

    private static int NumberOf(Match match) => int.Parse(match.Groups["port"].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex("\"Port\": (?<port>\\d+),")]
    private static partial Regex ListenerPort();

    [GeneratedRegex(@"(?<before>bind :|192\.0\.2\.\d+:)(?<port>\d+)")]
    private static partial Regex BalancerPort();
}
