using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using MailProxy.Directory;
using MailProxy.Directory.Providers.File;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Milter;
using MailProxy.Proxy.Relay;
using MailProxy.Proxy.SessionLimits;
using MailProxy.Proxy.Sessions;
using MailProxy.Proxy.Submission;
using MailProxy.Testing;
using MailProxy.Transport;
using MailProxy.Transport.Memory;
using MailProxy.Transport.Serving;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A proxy node with a fake clock, a file directory and scripted stores, in memory or on loopback with free ports.</summary>
internal sealed class ProxyRig : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _parts = [];
    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = TestAuthority.Shared;
    private readonly ConcurrentDictionary<(string Id, int Port), int> _ports = new();
    private readonly HeldPort? _closed;
    private FileUserDirectory? _directory;
    private ProxyNode? _node;

    /// <summary>Counts users' sessions across all nodes. If null, there is no shared count.</summary>
    public ISharedSessions? SharedSessions { get; set; }

    /// <summary>Null for the budget of the process.</summary>
    public Transport.PreLogin.PreLoginBudget? Budget { get; set; }

    public RigClock Time { get; } = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    public IMailTransport Transport { get; }

    public TableRouter Router { get; }

    public RecordingLogger Log { get; } = new();

    /// <summary>Replaces the file directory.</summary>
    public IUserDirectory? Users { get; set; }

    public SaslMechanisms Mechanisms { get; set; } = SaslMechanisms.Passwords;

    /// <summary>Selects which name in a client certificate is the user name.</summary>
    public CertificateNameRule CertificateName { get; set; }

    /// <summary>If set, clients are asked for a certificate, which is verified against these CAs.</summary>
    public System.Security.Cryptography.X509Certificates.X509Certificate2Collection? ClientAuthorities { get; set; }

    public LimitOptions Limits { get; } = new() { FailureDelay = TimeSpan.Zero };

    public ClearTextPolicy ClearText { get; set; } = ClearTextPolicy.Always;

    public StoreLegOptions Stores { get; } = new() { Login = StoreLoginMethod.Master, MasterUser = "proxy" };

    /// <summary>If false, the proxy has no master account at the stores.</summary>
    public bool HasMaster { get; set; } = true;

    /// <summary>Signs tokens for <c>token</c> logins.</summary>
    public IStoreTokenSigner? Tokens { get; set; }

    public RelayOptions Relay { get; } = new();

    public Directory.Secret? SecondRelayPassword { get; set; }

    public SubmissionOptions Submission { get; } = new();

    public MilterOptions Milter { get; } = new();

    /// <summary>If true, address lookups in the directory fail.</summary>
    public bool DirectoryIsAway { get; set; }

    /// <summary>TLS settings for clients of the rig.</summary>
    public TlsClientSettings ClientTls => _authority.ClientSettings();

    /// <summary>
    /// TLS settings for a scripted store, with a certificate for the name that the proxy expects. Without an id, the certificate suits <see cref="ClientTls"/>.
    /// </summary>
    public TlsServerSettings StoreTls(string? id = null) =>
        id is null || _closed is not null ? _authority.ServerSettings() : _authority.ServerSettings(AddressOf(id));

    public ProxyRig(RigTransport on, int reactors = 2)
    {
        Transport = RigTransports.Create(on, Time, reactors);
        _closed = on == RigTransport.Memory ? null : new HeldPort();
        Router = new TableRouter(AddressOf, (id, port) => _ports.GetValueOrDefault((id, port), _closed?.Port ?? port));
        Router.AddStore("store-1");
        Router.AddStore("store-2");
    }

    /// <summary>Whether new listeners expect a PROXY header.</summary>
    public ProxyHeaderMode ProxyHeader { get; set; }

    /// <summary>The peers that new listeners trust to pass on a client's address.</summary>
    public List<string> TrustedPeers { get; set; } = [];

    /// <summary>Whether new listeners are told that their trusted peers end TLS.</summary>
    public bool TlsTerminated { get; set; }

    /// <summary>Connects a client to a new listener. The first client starts the proxy.</summary>
    public async Task<DialogueClient> ConnectAsync(MailProtocol protocol, ListenerTlsMode tls = ListenerTlsMode.StartTls, int connections = 100)
    {
        var node = _node ??= await StartAsync();
        var listener =
            new ListenerOptions { Protocol = protocol, Port = 0, Tls = tls, Connections = connections, ProxyHeader = ProxyHeader, TrustedPeers = TrustedPeers };
        listener.TlsTerminated = TlsTerminated;
        Server = new ConnectionServer(
            Transport, NewEndPoint($"proxy-{_parts.Count}"), (connection, stop) => node.ServeAsync(connection, listener, stop), node.ServerOptions(listener),
            Log, Time);
        _parts.Add(Server);
        await Server.BindAsync(CancellationToken.None);
        return await ConnectAgainAsync();
    }

    /// <summary>Connects another client to the last listener.</summary>
    public async Task<DialogueClient> ConnectAgainAsync()
    {
        var client = new DialogueClient(await Transport.ConnectAsync(Server!.BoundEndPoint, CancellationToken.None));
        _parts.Add(client);
        return client;
    }

    /// <summary>The node. It exists once a client has connected.</summary>
    public ProxyNode Node => _node!;

    /// <summary>The settings that the node started with.</summary>
    public ProxySettings? Settings { get; private set; }

    /// <summary>The listener of the last client.</summary>
    public ConnectionServer? Server { get; private set; }

    /// <summary>Starts a store. On the memory transport it has its well-known port.</summary>
    public async Task<ScriptedStore> StoreAsync(string id, int port)
    {
        var store = await ScriptedStore.ListenAsync(Transport, NewEndPoint($"{id}:{port}"));
        _parts.Add(store);
        if (store.EndPoint is IPEndPoint bound)
        {
            _ports[(id, port)] = bound.Port;
        }

        return store;
    }

    /// <summary>Returns the store's <c>host:port</c>, as written in the proxy's configuration.</summary>
    public string HostAndPortOf(string id, int port) => $"{AddressOf(id)}:{_ports.GetValueOrDefault((id, port), port)}";

    /// <summary>Returns the store's host and port. A directory that knows no store ids names a store in this form.</summary>
    public StoreAddress StoreAddressOf(string id, int port) => new(AddressOf(id), _ports.GetValueOrDefault((id, port), port));

    /// <summary>Advances the clock until the task is done, but by no more than <paramref name="most"/>.</summary>
    public async Task AdvanceUntilAsync(Task done, TimeSpan most)
    {
        for (var passed = TimeSpan.Zero; !done.IsCompleted && passed < most; passed += TimeSpan.FromSeconds(0.5))
        {
            Time.Advance(TimeSpan.FromSeconds(0.5));
            await Task.WhenAny(done, Pace.PauseAsync(50));
        }

        await done.WaitAsync(TimeSpan.FromSeconds(20));
    }

    public async ValueTask DisposeAsync()
    {
        for (var i = _parts.Count - 1; i >= 0; i--)
        {
            var disposing = _parts[i].DisposeAsync().AsTask();
            if (!disposing.IsCompleted && await Task.WhenAny(disposing, Pace.PauseAsync(5_000)) != disposing)
            {
                // The connection may have closed just as the proxy sent an answer. The proxy then tries for 10 s to tell the stores about a repeat.
                Time.Advance(TimeSpan.FromSeconds(11));
            }

            // Use a real timeout. With the fake clock a waiting session would never end, and a failed test would hang.
            await disposing.WaitAsync(TimeSpan.FromSeconds(30));
        }

        _node?.Dispose();
        if (_directory is not null)
        {
            await _directory.DisposeAsync();
        }

        (Transport as IDisposable)?.Dispose();
        _closed?.Dispose();
        _folder.Dispose();
    }

    private string AddressOf(string id) => _closed is null ? "memory:" + id : IPAddress.Loopback.ToString();

    private EndPoint NewEndPoint(string name) => _closed is null ? new MemoryEndPoint(name) : new IPEndPoint(IPAddress.Loopback, 0);

    private async Task<ProxyNode> StartAsync()
    {
        var users = new object[]
        {
            new { name = "alice@example.org", password = "{PLAIN}secret", home = "store-1" },
            new { name = "postmaster@example.org", password = "{PLAIN}secret", home = "store-1" },
            new { name = "bob@example.org", password = "{PLAIN}secret", home = "store-2" },
            new { name = "carl@example.org", password = "{PLAIN}secret", home = "store-3" },
            new { name = "dora@example.org", password = "{PLAIN}secret", home = "store-1", disabled = true },
            new { name = "erik@example.org", password = "{PLAIN}secret", home = "store-9" },
        };
        var aliases = new Dictionary<string, string[]>
        {
            ["team@example.org"] = ["alice@example.org", "bob@example.org"],
            ["all@example.org"] = ["alice@example.org", "bob@example.org", "carl@example.org"],
        };
        var file = _folder.File("users.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new { domains = new[] { "example.org" }, users, aliases }));
        _directory = new FileUserDirectory(new FileDirectoryOptions { Path = file }, NullLogger<FileUserDirectory>.Instance, Time);
        await _directory.StartAsync(CancellationToken.None);
        Settings = new ProxySettings(
            "mail.example.org",
            new ServerTls(_authority.ServerSettings() with { ClientAuthorities = ClientAuthorities }),
            ClearText,
            Limits,
            Stores,
            new StoreTlsIdentity(_authority.Authorities, _authority.Client("proxy-1")),
            HasMaster ? new MasterAccount("proxy", new Directory.Secret("master"u8.ToArray())) : null,
            Relay,
            Tokens)
        {
            Mechanisms = Mechanisms,
            CertificateName = CertificateName,
            Submission = Submission,
            Milter = Milter,
            RelayAccess = new RelayAccess(
                new StoreTlsIdentity(_authority.Authorities, null),
                Relay.User.Length == 0 ? null : new MasterAccount(Relay.User, new Directory.Secret("relay-secret"u8.ToArray()), SecondRelayPassword)),
        };
        return new ProxyNode(
            Settings, Transport, Users ?? new UnavailableDirectory(_directory, () => DirectoryIsAway), Router,
            new LoggerOf<ProxyNode>(Log), Time, new Random(1), new SharedParts(SharedSessions) { Budget = Budget });
    }
}
