using MailProxy.Certificates.Acme;
using MailProxy.Directory.Homes;
using MailProxy.Http;
using MailProxy.Nodes.Reloading;
using MailProxy.Proxy.History;
using MailProxy.Proxy.Milter;
using MailProxy.Proxy.Sessions;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Traffic;

namespace MailProxy.Configuration;

/// <summary>The configuration of a proxy. The file config/proxy.json shows every section.</summary>
public sealed class ProxyConfig : INodeConfig
{
    /// <summary>Name and address of this node.</summary>
    [Required, RestartOnly]
    public NodeOptions Node { get; set; } = new();

    /// <summary>
    /// How connections are handled. linux: io_uring (epoll where the system does not allow it), splice and OpenSSL. epoll: the same without io_uring. portable:
    /// .NET's sockets and TLS. auto: linux where it works, otherwise portable.
    /// </summary>
    [RestartOnly]
    public TransportKind Transport { get; set; } = TransportKind.Auto;

    /// <summary>Time limit for the warm-up. Before the node listens, it runs test sessions against itself until its code is compiled. 0: no warm-up.</summary>
    /// <remarks>
    /// Without a warm-up, a login in the first seconds costs several times as much CPU time as a later one (docs/performance.md). On an idle machine the
    /// warm-up takes only seconds, so a limit above 5 minutes would be a mistake.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00"), RestartOnly]
    public TimeSpan Rehearsal { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Addresses at which clients and other mail servers connect. At least one.</summary>
    [Required]
    public List<ListenerOptions> Listeners { get; set; } = [];

    /// <summary>
    /// Certificates that the proxy shows to clients. Needed if a listener uses TLS. A node that started without a certificate must be restarted to use one.
    /// </summary>
    public TlsOptions Tls { get; set; } = new();

    /// <summary>Gets the proxy's certificate from a CA such as Let's Encrypt, and renews it.</summary>
    [RestartOnly]
    public AcmeOptions Acme { get; set; } = new();

    /// <summary>How clients may log in.</summary>
    public AuthenticationOptions Authentication { get; set; } = new();

    /// <summary>Where users are looked up.</summary>
    [Required]
    public DirectoryOptions Directory { get; set; } = new();

    /// <summary>How moves write a user's new home into the directory. Set this only for commands, and on a node without public listeners.</summary>
    public HomeOptions Homes { get; set; } = new();

    /// <summary>A Redis server at which all proxies count wrong passwords and sessions together. Without it each proxy counts by itself.</summary>
    [RestartOnly]
    public RedisOptions Shared { get; set; } = new();

    /// <summary>Where stores and routes come from.</summary>
    public RoutingOptions Routing { get; set; } = new();

    /// <summary>Connection to Consul. Settings that are left empty come from Consul's own environment variables.</summary>
    [RestartOnly]
    public ConsulOptions Consul { get; set; } = new();

    /// <summary>
    /// How the proxy connects to stores and logs in there. The stores themselves, with their ports and TLS mode, come from Consul or from Routing:Stores.
    /// </summary>
    public StoresOptions Stores { get; set; } = new();

    /// <summary>How messages are passed on, and where mail for other domains goes.</summary>
    public RelayOptions Relay { get; set; } = new();

    /// <summary>How users' outgoing mail is handled, and what users may send.</summary>
    public SubmissionOptions Submission { get; set; } = new();

    /// <summary>Filters that check and change messages on MX and submission listeners.</summary>
    public MilterOptions Milter { get; set; } = new();

    /// <summary>Limits of time, size and number.</summary>
    public LimitOptions Limits { get; set; } = new();

    /// <summary>What counts as a problem for 'mailproxy status', the console and the alerts, and when mail is deferred that would bounce.</summary>
    public WatchOptions Watch { get; set; } = new();

    /// <summary>Users' HTTP traffic, health checks and HAProxy's agent-check.</summary>
    [RestartOnly]
    public HttpOptions Http { get; set; } = new();

    /// <summary>The admin API of this node, and how operators' commands (sessions, proxies, stores) reach every node.</summary>
    [RestartOnly]
    public AdminOptions Admin { get; set; } = new();

    /// <summary>
    /// How sessions end when the node stops or is drained: first it is not ready, then it takes no new sessions, then it ends its sessions at an even rate.
    /// </summary>
    public DrainOptions Drain { get; set; } = new();

    /// <summary>Sends metrics and traces to an OpenTelemetry collector. Prometheus can also read the metrics at Http:Admin.</summary>
    [RestartOnly]
    public TelemetryOptions Telemetry { get; set; } = new();

    /// <summary>One JSON line for each session, in addition to the log.</summary>
    [RestartOnly]
    public AccessLogOptions AccessLog { get; set; } = new();

    /// <summary>What became of the latest mail, on this proxy's disk.</summary>
    [RestartOnly]
    public HistoryOptions History { get; set; } = new();

    /// <summary>What is logged. The log always goes to standard output.</summary>
    public LogOptions Log { get; set; } = new();

    IList<string> INodeConfig.Warnings { get; } = [];

    internal bool HasCertificates => Tls.NamesCertificates || Acme.IsOn;

    /// <summary>Returns notes on valid settings that may not be what the operator wants, one sentence each.</summary>
    public IEnumerable<string> FindNotes() => ForwardNotes().Concat(NeedsNoConsul
        ? [$"{nameof(Routing)}:{nameof(Routing.Mode)}: the proxy listens once Consul has answered. If you have no Consul, set this to static: the auth_http service names the servers."]
        : []).Concat(Admin.DoveadmPasswordFile.Length > 0 && Listeners.Count > 0
        ? [$"{nameof(Admin)}:{nameof(Admin.DoveadmPasswordFile)}: this password is root over all mail, and this node serves users. Give it only to commands, and to an operations node."]
        : []).Concat(Homes.IsOn && Homes.ConnectionString.Length + Homes.PasswordFile.Length > 0 && Listeners.Count > 0
        ? [$"{nameof(Homes)}: this account can send every user to another store, and this node serves users. Give it only to commands, and to an operations node."]
        : []).Concat(Stores.FindNotes(nameof(Stores))).Concat(HomeReview.FindNotes(this)).Concat(RightsReview.FindNotes(this));

    internal long MostSessions => Math.Min(Limits.Connections, Listeners.Sum(listener => (long)listener.Connections));

    void INodeConfig.FillIn(string file, Func<string, bool> isSet) => StateFiles.FillIn(this, file, isSet(StateFiles.RoutesSetting));

    IEnumerable<string> INodeConfig.Review() => HomeReview.Find(this);

    public IEnumerable<string> Validate()
    {
        var errors = SettingRanges.Validate(this).ToList();
        errors.AddRange(Node.Validate(nameof(Node)));
        if (Transport is TransportKind.Linux or TransportKind.Epoll && LinuxSupport.Problem is { } problem)
        {
            errors.Add($"{nameof(Transport)}: {problem}");
        }

        // A node with an operator's secrets may serve only the admin API.
        if (Listeners.Count == 0 && !(Admin.IsOn && Admin.ConsulTokenFile.Length + Admin.DoveadmPasswordFile.Length > 0))
        {
            errors.Add($"{nameof(Listeners)}: add at least one listener; without one no client can connect.");
        }

        for (var i = 0; i < Listeners.Count; i++)
        {
            errors.AddRange(Listeners[i].Validate($"{nameof(Listeners)}:{i}"));
        }

        var endPoints = Listeners.GroupBy(listener => (Address: listener.BoundAddress, listener.Port));
        foreach (var twice in endPoints.Where(group => group.Key.Port > 0 && group.Count() > 1))
        {
            errors.Add($"{nameof(Listeners)}: {twice.Key.Address}:{twice.Key.Port} is used {twice.Count()} times.");
        }

        if (Listeners.Exists(listener => listener.Tls != ListenerTlsMode.None))
        {
            errors.AddRange(Tls.Validate(nameof(Tls), Acme.IsOn));
        }

        errors.AddRange(Acme.Validate(nameof(Acme), Node.HostName, Http.Listen));
        errors.AddRange(Authentication.Validate(nameof(Authentication), Directory.Takes));
        errors.AddRange(Authentication.ValidateWith(nameof(Authentication), Tls, Directory));
        errors.AddRange(Directory.Validate(nameof(Directory)));
        if (Listeners.Exists(listener => listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp))
        {
            errors.AddRange(Directory.ValidateForIncomingMail(nameof(Directory)));
        }

        errors.AddRange(UncheckedPasswords.Validate(this));
        errors.AddRange(Homes.Validate(nameof(Homes), Directory));
        errors.AddRange(Shared.Validate(nameof(Shared)));
        errors.AddRange(Routing.Validate(nameof(Routing), Directory.NamesServers));
        errors.AddRange(HomeReview.Validate(this));
        errors.AddRange(DomainReview.Validate(this));
        if (Routing.Mode == RoutingMode.Consul)
        {
            errors.AddRange(Consul.Validate(nameof(Consul)));
        }

        errors.AddRange(Stores.Validate(nameof(Stores)));
        errors.AddRange(Stores.Tls.Validate($"{nameof(Stores)}:{nameof(Stores.Tls)}"));
        if (Stores.Login == StoreLoginMethod.External && Stores.Tls.ClientCertificate.Length == 0)
        {
            errors.Add($"{nameof(Stores)}:Tls:ClientCertificate: login is 'external', so the proxy needs a client certificate that the stores trust.");
        }

        errors.AddRange(Relay.Validate(nameof(Relay)));
        if (Relay.PoolService.Length > 0 && Routing.Mode == RoutingMode.Static)
        {
            errors.Add($"{nameof(Relay)}:{nameof(Relay.PoolService)}: routing is static, so there is no Consul to ask; name the relays in {nameof(Relay)}:{nameof(Relay.Smarthost)}.");
        }

        errors.AddRange(Submission.Validate(nameof(Submission)));
        errors.AddRange(Milter.Validate(nameof(Milter)));
        if (Milter.Servers.Count > 0 && Milter.MessageTimeout >= Limits.RelayVerdict)
        {
            errors.Add($"{nameof(Milter)}:{nameof(Milter.MessageTimeout)}: this must be shorter than {nameof(Limits)}:{nameof(Limits.RelayVerdict)} ({Limits.RelayVerdict}), the time for milters and stores together; half of that is a good value.");
        }

        errors.AddRange(Limits.Validate(nameof(Limits)));
        errors.AddRange(SettingRanges.Validate(Watch, nameof(Watch)));
        errors.AddRange(ComparedSettings.Validate(Watch));
        errors.AddRange(Http.Validate(nameof(Http)));
        if (Http.SignIn.IsOn && Stores.Login is StoreLoginMethod.Password or StoreLoginMethod.Bearer)
        {
            errors.Add($"{nameof(Stores)}:{nameof(Stores.Login)}: '{Stores.Login.ToString().ToLowerInvariant()}' does not work with {nameof(Http)}:{nameof(Http.SignIn)}, which passes no passwords on; use token, external or master.");
        }

        foreach (var (index, store) in Routing.Stores.Index().Where(entry => Http.SignIn.IsOn && entry.Item.Login.ToUpperInvariant() is "PASSWORD" or "BEARER"))
        {
            errors.Add($"{nameof(Routing)}:{nameof(Routing.Stores)}:{index}:{nameof(store.Login)}: '{store.Login}' does not work with {nameof(Http)}:{nameof(Http.SignIn)}, which passes no passwords on; use token, external or master.");
        }

        if (Http.SignIn.IsOn && !Directory.Takes.HasFlag(CredentialKinds.Passwords))
        {
            errors.Add($"{nameof(Http)}:{nameof(Http.SignIn)}: the directory checks only tokens, so nobody could sign in with a password.");
        }

        errors.AddRange(Admin.Validate(nameof(Admin)));
        errors.AddRange(UnusedCrls.Find(this, Consul).Except(errors).ToList());
        errors.AddRange(Drain.Validate(nameof(Drain)));
        errors.AddRange(Telemetry.Validate(nameof(Telemetry)));
        errors.AddRange(AccessLog.Validate(nameof(AccessLog)));
        errors.AddRange(SettingRanges.Validate(History, nameof(History)));
        if (Http.Tls && !HasCertificates)
        {
            errors.Add($"{nameof(Http)}:Tls: HTTPS needs a certificate; name it in {nameof(Tls)}:Certificate.");
        }

        return errors;
    }

    private bool NeedsNoConsul => Routing.Mode == RoutingMode.Consul && Directory.NamesServers
        && Consul.Address.Length == 0 && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("CONSUL_HTTP_ADDR"));

    private IEnumerable<string> ForwardNotes() => Relay.Smarthost.Length > 0 || Relay.PoolService.Length > 0
        ? []
        : Directory.FindForwards().Select(first =>
            $"{first}{(Directory.IsChain ? ", and perhaps in none of the chain" : "")}; there is no {nameof(Relay)}:{nameof(Relay.Smarthost)} that could take mail there, so mail for such an alias is refused as a whole.");
}
