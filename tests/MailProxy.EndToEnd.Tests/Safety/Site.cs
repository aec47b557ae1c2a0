using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using MailProxy.Dev.Agent;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>The configuration file of a plan, and the stores, the relay and the Consul that it names.</summary>
internal sealed class Site : IAsyncDisposable
{
    public static readonly JsonSerializerOptions Json =
        new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    private static readonly string ServerKey = KeyOf(TestAuthority.Shared.Server());
    private static readonly string ProxyKey = KeyOf(TestAuthority.Shared.Client("proxy"));

    private readonly Plan _plan;
    private readonly TempDirectory _folder = new();
    private readonly HashSet<string> _inputs = [];
    private readonly HeldPort _adminPort = new();
    private readonly HeldPort _consulPort = new();
    private readonly TrustingStore _relay;
    private EmbeddedConsulAgent? _consul;

    public Site(Plan plan, TestIssuer issuer)
    {
        _plan = plan;
        TrustingStore NewStore(bool hasSubmission) => new(
            plan, People, Deliveries, plan.StoreTls != "none",
            ["imap", "pop3", "sieve", "http", plan.DeliveryPort,
                .. hasSubmission ? ["submission"] : Array.Empty<string>()]);
        Stores = [.. plan.HasSubmissionPort.Append(true).Select(NewStore)];
        _relay = new(plan, People, Deliveries, hasTls: plan.Relay == "account", "relay");
        Directory = new SiteDirectory(plan, this, issuer);
        Configuration = JsonSerializer.Serialize(Settings(), Json);
        File = _folder.File(Write("proxy.json", Configuration));
    }

    public People People { get; } = new();

    public ConcurrentQueue<Delivery> Deliveries { get; } = new();

    /// <summary>Routing knows the first two. Only an auth_http service names the third.</summary>
    public TrustingStore[] Stores { get; }

    public SiteDirectory Directory { get; }

    public string Configuration { get; }

    public string File { get; }

    public string Folder => _folder.Path;

    public int AdminPort => _adminPort.Port;

    public IEnumerable<Exception> Errors => Stores.Append(_relay).SelectMany(store => store.Errors);

    /// <summary>The files that the proxy and the commands have written.</summary>
    public IEnumerable<string> Outputs =>
        System.IO.Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Except(_inputs);

    /// <summary>Returns the path of a file that the test writes.</summary>
    public string Input(string name)
    {
        _inputs.Add(_folder.File(name));
        return _folder.File(name);
    }

    /// <summary>Returns the name.</summary>
    public string Write(string name, string text)
    {
        System.IO.File.WriteAllText(Input(name), text);
        System.IO.File.SetUnixFileMode(Input(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return name;
    }

    public async Task StartConsulAsync()
    {
        _consul = await EmbeddedConsulAgent.StartAsync(
            new() { Port = _consulPort.Port }, NullLogger.Instance, TimeProvider.System, default);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.BaseAddress = new($"{_consul.Address}/v1/");
        async Task PutAsync(string path, object value) =>
            (await http.PutAsJsonAsync(path, value, Json)).EnsureSuccessStatusCode();
        foreach (var (index, login) in _plan.StoreLogins.Index())
        {
            var meta = Stores[index].Ports.ToDictionary(pair => pair.Key, pair => $"{pair.Value}");
            (meta["tls"], meta["login"]) = (_plan.StoreTls, login.Length > 0 ? login : _plan.Login);
            var store = new { ID = $"store-{index}", Name = "mail-store", Address = "127.0.0.1", Meta = meta };
            await PutAsync("agent/service/register", store);
        }

        var port = _relay.Ports["relay"];
        var relay = new { Name = "mail-relay", Address = "127.0.0.1", Port = port, Meta = new { tls = "none" } };
        await PutAsync("agent/service/register", relay);
        await PutAsync($"kv/mailproxy/users/{People.Namesake}", new { store = "store-1" });
        var range = new { from = 0, to = 15, store = "store-0" };
        await PutAsync("kv/mailproxy/slots", new { count = 16, ranges = new[] { range } });
    }

    public async ValueTask DisposeAsync()
    {
        await (_consul?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Directory.DisposeAsync();
        Array.ForEach(Stores, store => store.Dispose());
        _relay.Dispose();
        _adminPort.Dispose();
        _consulPort.Dispose();
        _folder.Dispose();
    }

    private static string KeyOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    private object Settings()
    {
        string[] logins = [_plan.Login, .. _plan.StoreLogins];
        var certificate = Write("proxy.pem", TestAuthority.Shared.Client("proxy").ExportCertificatePem());
        var key = Write("proxy.key", ProxyKey);
        var authority = Write("ca.pem", TestAuthority.Shared.Issuer.Root.ExportCertificatePem());
        var password = Write("proxy.password", People.Secret(StoreSession.ProxyPassword));
        return new
        {
            Node = new { Name = "proxy-1", HostName = "mail.example.org", Address = "127.0.0.1" },
            Rehearsal = "00:00:00",
            Listeners = _plan.Listeners.Select(protocol => new
            {
                Protocol = protocol,
                Address = protocol != "lmtp" || _plan.LmtpHasAddress ? "127.0.0.1" : null,
                Port = 0,
                Tls = _plan.HasTls ? "implicit" : "none",
            }),
            Tls = !_plan.HasTls ? null : new
            {
                Certificate = Write("tls.pem", TestAuthority.Shared.Server().ExportCertificatePem()),
                Key = Write("tls.key", ServerKey),
                ClientAuthorities = authority,
            },
            Authentication = new
            {
                ClearText = _plan.HasTls ? null : "loopback",
                _plan.Mechanisms,
                _plan.MasterSeparator,
            },
            Directory = Directory.Settings(),
            Routing = RoutingSettings(),
            Consul = _plan.Routing == "consul" ? new { Address = $"127.0.0.1:{_consulPort.Port}" } : null,
            Stores = new
            {
                _plan.Login,
                AddressTls = _plan.StoreTls,
                MasterUser = StoreSession.ProxyAccount,
                MasterPasswordFile = password,
                TokenKeyFile = logins.Contains("token") ? key : null,
                Tls = new
                {
                    Authorities = _plan.StoreTls == "none" ? null : authority,
                    ClientCertificate = logins.Contains("external") ? certificate : null,
                    ClientKey = logins.Contains("external") ? key : null,
                },
            },
            Submission = new { Mode = _plan.Submission },
            Relay = RelaySettings(authority, password),
            Http = new
            {
                Listen = _plan.Http == "none" ? null : "127.0.0.1:0",
                Admin = "127.0.0.1:0",
                SignIn = _plan.Http == "page" ? new { KeyFile = Write("page.key", People.Secret("page key")) } : null,
            },
            Admin = new { _adminPort.Port, TokenFile = Write("admin.token", People.Secret("the admin token")) },
            AccessLog = new { Target = _folder.File("access.log") },
            History = new { Folder = "history" },
            Limits = new { FailureDelay = "00:00:00" },
            Drain = new { Grace = "00:00:00" },
        };
    }

    private object RoutingSettings() => _plan.Routing == "consul"
        ? new { Mode = "consul", LastGood = _plan.HasStateFile ? new { File = "routes" } : null }
        : new
        {
            Mode = "static",
            DefaultStore = "store-0",
            LockFile = _plan.HasStateFile ? "locks" : null,
            Stores = _plan.StoreLogins.Select((login, index) => new
            {
                Id = $"store-{index}",
                Address = "127.0.0.1",
                Stores[index].Ports,
                Tls = _plan.StoreTls,
                Login = login,
                Domains = new[] { index == 0 ? People.OrgDomain : People.NetDomain },
            }),
        };

    private object? RelaySettings(string authority, string password)
    {
        var address = $"127.0.0.1:{_relay.Ports["relay"]}";
        return _plan.Relay switch
        {
            "none" => null,
            "pool" => new { PoolService = "mail-relay", TellClient = true },
            "account" => new
            {
                Smarthost = address,
                SmarthostTls = "implicit",
                Authorities = authority,
                User = StoreSession.ProxyAccount,
                PasswordFile = password,
            },
            _ => new { Smarthost = address, SmarthostTls = "none", TellClient = _plan.Relay == "told" },
        };
    }
}
