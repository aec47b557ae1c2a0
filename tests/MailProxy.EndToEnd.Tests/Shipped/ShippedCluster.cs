using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.HaProxy;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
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

    private readonly ClusterBuilder _builder = new();
    private EmbeddedConsulAgent? _agent;

    /// <summary>The users of the directory. Each has the password <c>secret</c>.</summary>
    internal static readonly string[] Users = ["alice@example.org", "o'brien@example.org", "bob@example.org", "bob+shop@example.org", "carol@example.org"];

    /// <summary>The store, or null if this machine cannot run the documentation's commands.</summary>
    internal DovecotServer? Dovecot { get; private set; }

    internal IReadOnlyList<MailProxyProcess> Proxies { get; private set; } = [];

    internal HaProxyProcess? Balancer { get; private set; }

    public string Authority => _builder.File("stores-ca.pem");

    /// <summary>Returns the port that the load balancer uses in place of a standard port.</summary>
    public int Port(int standard) => _builder.Port(standard);

    /// <summary>Returns the first proxy's endpoint for a standard port, to bypass the load balancer.</summary>
    internal IPEndPoint PastTheBalancer(int standard) => new(IPAddress.Parse(Addresses[0]), Port(standard));

    public async ValueTask InitializeAsync()
    {
        if (!Programs.Has("haproxy") || !Programs.Has("dovecot") || !await Namespaces.CanMountAsync())
        {
            return;
        }

        _builder.WriteAuthority("stores-ca.pem");
        _builder.WriteServerCertificate("tls");
        _builder.WriteClientCertificate("proxy-client", "proxy");
        _builder.WriteUsers(Users.Select(name => ClusterBuilder.User(name)));
        _agent = await _builder.StartConsulAsync();
        await StartDovecotAsync();
        await RegisterAsync();
        Proxies =
        [
            Start("proxy.json", 0, "--set", "Stores:Login=master", "--set", "Stores:MasterUser=mailproxy", "--set",
                "Stores:MasterPasswordFile=master.password"),
            Start("proxy-dovecot.json", 1),
        ];
        await Task.WhenAll(Proxies.Select(proxy => proxy.SeeAsync(" serves ")));
        var balancing = MapBalancer(ShippedFile.Read("deploy", "haproxy", "haproxy.cfg"));
        Balancer = _builder.Add(await HaProxyProcess.StartWithFileAsync(_builder.Folder, balancing));
    }

    public ValueTask DisposeAsync() => _builder.DisposeAsync();

    private async Task RegisterAsync()
    {
        var config = _builder.Write("operator.json", MapProxy(ShippedFile.Read("config", "proxy-dovecot.json"), 0));
        foreach (var line in MapPage(PageBlock.Read("dovecot.md", "In Consul")[0].Text).Trim().Split('\n'))
        {
            await using var command = MailProxyProcess.Start(
                [.. line.Split(' ')[1..], "--config", config, "--set", "Stores:Health:ProbeTimeout=30s"]);
            Assert.True(await command.ExitAsync() == 0, command.Output);
        }
    }

    private MailProxyProcess Start(string example, int index, params string[] more)
    {
        var file = _builder.Write(example, MapProxy(ShippedFile.Read("config", example), index));
        return _builder.Start(["proxy", "--config", file, .. more]);
    }

    private async Task StartDovecotAsync()
    {
        _builder.AllowTraversal();
        Dovecot = _builder.Add(new DovecotServer(new DovecotOptions(_builder.File("dovecot"), Port(9100), DovecotTls.Required)
        {
            Setup = DovecotSetup.ManualWithCommands,

            // As at sites with shared folders.
            Plugins = [DovecotPlugin.Acl],
        }));
        await Dovecot.InstallAsync(_builder.Authority);
        File.Copy(Dovecot.Options.Path("master.password"), _builder.File("master.password"));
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
        .Replace("/var/lib/mailproxy/history", _builder.File("history"), StringComparison.Ordinal)
        .Replace("/var/lib/mailproxy/routing.json", _builder.File($"routing-{index}.json"), StringComparison.Ordinal);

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
