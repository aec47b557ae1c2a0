using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Store.Access;

namespace MailProxy.Dev;

/// <summary>The configurations of the development cluster's nodes. All addresses are on loopback.</summary>
internal sealed class DevConfigs(DevSettings settings, DevFiles files)
{
    private const string Loopback = "127.0.0.1";

    // Many systems limit a process to 20,000 open files. If proxy and store share the process, each session needs three files: two in the proxy and one in the
    // store.
    private const int DevConnections = 6_000;

    /// <summary>The name in the proxy's certificate. Stores trust this name.</summary>
    public const string ProxyName = "proxy-1";

    public IPEndPoint Consul { get; } = new(IPAddress.Loopback, settings.Port(7500));

    public ProxyConfig Proxy() => new()
    {
        Node = new NodeOptions { Name = ProxyName, HostName = "localhost", Address = Loopback },
        Rehearsal = TimeSpan.Zero,
        Listeners =
        [
            Listener(MailProtocol.Imap, 143, ListenerTlsMode.StartTls),
            Listener(MailProtocol.Imap, 993, ListenerTlsMode.Implicit),
            Listener(MailProtocol.Pop3, 110, ListenerTlsMode.StartTls),
            Listener(MailProtocol.Pop3, 995, ListenerTlsMode.Implicit),
            Listener(MailProtocol.Submission, 587, ListenerTlsMode.StartTls),
            Listener(MailProtocol.Submission, 465, ListenerTlsMode.Implicit),
            Listener(MailProtocol.Mx, 25, ListenerTlsMode.StartTls),
            Listener(MailProtocol.Lmtp, 24, ListenerTlsMode.StartTls),
            Listener(MailProtocol.Sieve, 4190, ListenerTlsMode.StartTls),
        ],
        Tls = new TlsOptions { Certificate = files.Server.Certificate, Key = files.Server.Key },
        Authentication = new AuthenticationOptions { ClearText = ClearTextPolicy.Loopback },
        Directory = new() { Provider = "file", File = new() { Path = files.Users } },
        Consul = ConsulClient(),
        Stores = new StoresOptions
        {
            Login = StoreLoginMethod.External,
            Tls = new StoreTlsOptions { Authorities = files.Authority, ClientCertificate = files.Client.Certificate, ClientKey = files.Client.Key },
        },

        // All clients of a development cluster come from the same address.
        Limits = new() { ConnectionsPerAddress = DevConnections },
        Admin = new() { Port = settings.Port(7083), TokenFile = files.AdminToken, CommandFile = files.ProxyConfiguration, IsOpen = true },

        History = new() { Folder = Path.Combine(files.Folder, "history"), MaxOctets = 50_000_000 },

        // The deadline is short, because Ctrl-C waits until all sessions have ended.
        Drain = new() { Grace = TimeSpan.Zero, Deadline = TimeSpan.FromSeconds(10) },
        Http = new() { Listen = Address(7080), Admin = Address(7081), AgentCheck = Address(7082) },
    };

    /// <summary>The second proxy of the demo. The system chooses its mail ports.</summary>
    public ProxyConfig SecondProxy()
    {
        var config = Proxy();
        (config.Node.Name, config.Admin.Port, config.Http) = ("proxy-2", settings.Port(7084), new());
        config.Listeners.ForEach(listener => listener.Port = 0);
        return config;
    }

    /// <summary>The configuration of a store. The first store has number 1.</summary>
    public StoreConfig Store(int number) => new()
    {
        Node = new NodeOptions { Name = StoreName(number), HostName = "localhost", Address = Loopback },
        Store = new() { Data = files.StoreData(number) },
        Listeners =
        [
            StoreListener(StoreProtocol.Imap, number, 93),
            StoreListener(StoreProtocol.Pop3, number, 95),
            StoreListener(StoreProtocol.Lmtp, number, 24),
            StoreListener(StoreProtocol.Http, number, 80),
            StoreListener(StoreProtocol.Sieve, number, 90),
        ],
        Tls = new TlsOptions(takesCrls: false)
        {
            Certificate = files.Server.Certificate,
            Key = files.Server.Key,
            ClientAuthorities = files.Authority,
            RequireClientCertificate = true,
        },
        Access = StoreAccess(),
        Moves = new()
        {
            Authorities = files.Authority,
            ClientCertificate = files.StoreClient(number).Certificate,
            ClientKey = files.StoreClient(number).Key,
        },
        Consul = ConsulClient(),
    };

    public static string StoreName(int number) => $"store-{number}";

    private AccessOptions StoreAccess()
    {
        var access = new AccessOptions { TrustedClients = { ProxyName } };
        access.TrustedStores.AddRange(Enumerable.Range(1, settings.Stores).Select(StoreName));
        return access;
    }

    public ConsulOptions ConsulClient() => new() { Address = Consul.ToString() };

    private string Address(int standard) => $"{Loopback}:{settings.Port(standard)}";

    private ListenerOptions Listener(MailProtocol protocol, int standard, ListenerTlsMode tls) =>
        new() { Protocol = protocol, Address = Loopback, Port = settings.Port(standard), Tls = tls };

    private StoreListenerOptions StoreListener(StoreProtocol protocol, int number, int service) =>
        new() { Protocol = protocol, Address = Loopback, Port = settings.StorePort(number, service), Tls = ListenerTlsMode.Implicit };
}
