using System.Globalization;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>Three proxies and three stores as processes, with mutual TLS between them. The Consul agent runs in this process and is never killed.</summary>
internal sealed class ChaosCluster : IChaosProxies, IAsyncDisposable
{
    /// <summary>The number of proxies, and also of stores.</summary>
    public const int Size = 3;

    // Offsets of ports that PortBase has found free: three for each proxy, and four for each store.
    private static readonly int[][] ProxyPorts = [[143, 110, 25], [993, 995, 24], [9143, 9110, 9124]];
    private static readonly int[][] StorePorts = [[9193, 9195, 9224, 9180], [9243, 9210, 587, 9280], [9293, 9295, 465, 7080]];

    private readonly ClusterBuilder _builder = new();
    private EmbeddedConsulAgent _agent = null!;

    public IReadOnlyList<ChaosNode> Proxies { get; private set; } = [];

    public IReadOnlyList<ChaosNode> Stores { get; private set; } = [];

    /// <summary>The configuration file for operators' commands.</summary>
    public string OperatorFile => _builder.File("proxy-1.json");

    /// <summary>The address of Consul's API.</summary>
    public Uri Consul => new(_agent.Address);

    /// <summary>The CA that issues the cluster's certificates.</summary>
    public TestAuthority Authority => _builder.Authority;

    /// <summary>Starts everything.</summary>
    public static Task<ChaosCluster> StartAsync(int users) => ClusterBuilder.StartAsync(new ChaosCluster(), cluster => cluster.StartPartsAsync(users));

    public static string ProxyName(int proxy) => Name("proxy", proxy);

    public int ImapPort(int proxy) => _builder.Port(ProxyPorts[proxy][0]);

    public int Pop3Port(int proxy) => _builder.Port(ProxyPorts[proxy][1]);

    public int MxPort(int proxy) => _builder.Port(ProxyPorts[proxy][2]);

    public int StoreHttpPort(int store) => _builder.Port(StorePorts[store][3]);

    public ValueTask DisposeAsync() => _builder.DisposeAsync();

    private async Task StartPartsAsync(int users)
    {
        _agent = await _builder.StartConsulAsync();
        _builder.WriteUsers(Enumerable.Range(0, users).Select(number => ClusterBuilder.User(ChaosUser.NameOf(number), ChaosUser.HomeOf(number))));
        _builder.WriteAuthority("ca.pem");
        _builder.WriteServerCertificate("server");
        _builder.WriteClientCertificate("proxy", "proxy");
        _builder.WriteClientCertificate("store", "store");
        Stores = [.. Enumerable.Range(0, Size).Select(number => AddNode("store", number, " serves ", Store(number)))];
        Proxies = [.. Enumerable.Range(0, Size).Select(number => AddNode("proxy", number, "serves imap", Proxy(number)))];
        foreach (var node in Stores.Concat(Proxies))
        {
            await node.StartAsync();
        }
    }

    private static string Name(string kind, int number) => string.Create(CultureInfo.InvariantCulture, $"{kind}-{number + 1}");

    private object Proxy(int number) => new
    {
        Node = ClusterBuilder.Node(Name("proxy", number)),
        Listeners = new[] { "imap", "pop3", "mx" }.Select((protocol, index) => _builder.Listener(protocol, ProxyPorts[number][index], "none")),
        Authentication = new { ClearText = "loopback" },

        // All clients have the same address, so raise the per-address limits.
        Directory = new { Provider = "file", File = new { Path = "users.json" }, Guard = new { FreeWhereKnown = 100_000, Free = 100_000 } },
        Limits = new { ConnectionsPerAddress = 6_000 },
        Consul = new { Address = _agent.Endpoint.ToString() },
        Stores = new { Login = "external", Tls = new { Authorities = "ca.pem", ClientCertificate = "proxy.crt", ClientKey = "proxy.key" } },
    };

    private object Store(int number) => new
    {
        Node = ClusterBuilder.Node(Name("store", number)),
        Store = new { Data = _builder.File(Name("store", number)) },
        Listeners = new[] { "imap", "pop3", "lmtp", "http" }.Select((protocol, index) => _builder.Listener(protocol, StorePorts[number][index], "implicit")),
        Tls = new { Certificate = "server.crt", Key = "server.key", ClientAuthorities = "ca.pem", RequireClientCertificate = true },
        Access = new { TrustedClients = new[] { "proxy" }, TrustedStores = new[] { "store" } },
        Moves = new { Authorities = "ca.pem", ClientCertificate = "store.crt", ClientKey = "store.key" },
        Consul = new { Address = _agent.Endpoint.ToString() },

        // At this level, the store logs when it serves which user.
        Log = new { Level = "debug" },
    };

    private ChaosNode AddNode(string kind, int number, string ready, object configuration)
    {
        var name = Name(kind, number);
        return _builder.Add(new ChaosNode(name, ready, kind, "--config", _builder.WriteJson($"{name}.json", configuration)));
    }
}
