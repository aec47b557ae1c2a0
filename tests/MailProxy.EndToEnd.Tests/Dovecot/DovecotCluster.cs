using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Two Dovecots, a Consul agent that knows them, and a real <c>mailproxy proxy</c> in front. Each test takes its own users.</summary>
public abstract class DovecotCluster : IAsyncLifetime, IMailCluster
{
    private const int UsersPerStore = 20;

    // Clients such as fetchmail and swaks read files in this folder, and Dovecot's unprivileged processes must be able to traverse it.
    private const UnixFileMode Passable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;

    private readonly TempDirectory _folder = new();
    private readonly HttpClient _http = new();
    private readonly Dictionary<string, int> _taken = [];
    private EmbeddedConsulAgent? _agent;
    private int _base;

    /// <summary>At this store, the proxy logs in with the user's own password. It is the Dovecot of store-1 under another name.</summary>
    internal const string ReplayStore = "store-replay";

    /// <summary>A master user, who may log in as any other user. The password is <c>boss</c>.</summary>
    internal const string Master = "boss@example.org";

    /// <summary>The Dovecot of store-1.</summary>
    internal DovecotServer First { get; private set; } = null!;

    /// <summary>The Dovecot of store-2.</summary>
    internal DovecotServer Second { get; private set; } = null!;

    internal MailProxyProcess Proxy { get; private set; } = null!;

    public string Authority => _folder.File("ca.pem");

    private protected abstract DovecotTls Tls { get; }

    /// <summary>True if the proxy sends the client's address to the Dovecots in a PROXY header.</summary>
    private protected virtual bool HasProxyHeader => false;

    /// <summary>Extra text for the configuration of both Dovecots.</summary>
    private protected virtual string More => "";

    /// <summary>More users of store-1, with the password <c>secret</c>.</summary>
    private protected virtual string[] MoreUsers => [];

    internal string ProxyFile => _folder.File("proxy.json");

    public int Port(int standard) => _base + standard;

    /// <summary>The result of <see cref="Port"/> as text.</summary>
    public string PortText(int standard) => Port(standard).ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns a user that no other test uses. The password is <c>secret</c>.</summary>
    public string TakeUser(string store = "store-1")
    {
        lock (_taken)
        {
            var number = _taken[store] = _taken.GetValueOrDefault(store) + 1;
            return number <= UsersPerStore ? NameOf(store, number) : throw new InvalidOperationException("Too few users: raise UsersPerStore.");
        }
    }

    /// <summary>Writes a Consul key, as an operator would.</summary>
    public async Task PutKeyAsync(string key, string value)
    {
        using var answer = await _http.PutAsync(new Uri($"{_agent!.Address}/v1/kv/{key}"), new StringContent(value));
        Assert.Equal("true", (await answer.Content.ReadAsStringAsync()).Trim());
    }

    /// <summary>Returns the HTTP status and the verbose text of the proxy's readiness check.</summary>
    public async Task<(HttpStatusCode Status, string Text)> ReadinessAsync()
    {
        using var answer = await _http.GetAsync(new Uri($"http://127.0.0.1:{Port(7081)}/readyz?verbose"));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    public async ValueTask InitializeAsync()
    {
        if (!Programs.Has("dovecot"))
        {
            // Do not fail here. Each test skips itself, and reports why.
            return;
        }

        File.SetUnixFileMode(_folder.Path, Passable);
        _base = PortBase.Find();
        var authority = new TestAuthority();
        First = new DovecotServer(new DovecotOptions(_folder.File("store-1"), Port(9100), Tls) { TakesProxyHeader = HasProxyHeader, More = More });
        Second = new DovecotServer(new DovecotOptions(_folder.File("store-2"), Port(9200), Tls) { TakesProxyHeader = HasProxyHeader, More = More });
        await Task.WhenAll(First.InstallAsync(authority), Second.InstallAsync(authority));
        _agent = await EmbeddedConsulAgent.StartAsync(new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        await RegisterAsync("store-1", First.Options, "master", Tls == DovecotTls.None ? "none" : "starttls");
        await RegisterAsync("store-2", Second.Options, "master", Tls == DovecotTls.None ? "none" : "implicit");
        await RegisterAsync(ReplayStore, First.Options, "password", Tls == DovecotTls.None ? "none" : "starttls");
        await WriteProxyFilesAsync(authority);
        Proxy = MailProxyProcess.Start("proxy", "--config", _folder.File("proxy.json"));
        await Proxy.SeeAsync("Proxy proxy-1 serves");
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var part in new IAsyncDisposable?[] { Proxy, _agent, First, Second })
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        _http.Dispose();
        _folder.Dispose();
    }

    // Registers the store as in docs/dovecot.md, but without health checks. A test's result must not depend on when Consul last checked a Dovecot.
    private async Task RegisterAsync(string id, DovecotOptions dovecot, string login, string tls)
    {
        var isImplicit = tls == "implicit";
        var meta = new Dictionary<string, string>
        {
            [isImplicit ? "imaps" : "imap"] = PortOf(isImplicit ? 93 : 43),
            [isImplicit ? "pop3s" : "pop3"] = PortOf(isImplicit ? 95 : 10),
            ["lmtp"] = PortOf(isImplicit ? 80 : 24),
            ["sieve"] = PortOf(isImplicit ? 42 : 41),
            ["login"] = login,
            ["tls"] = tls,
            ["proxy"] = HasProxyHeader ? "v2" : "none",
        };
        using var answer = await _http.PutAsJsonAsync(
            new Uri($"{_agent!.Address}/v1/agent/service/register"),
            new Dictionary<string, object> { ["ID"] = id, ["Name"] = "mail-store", ["Address"] = "127.0.0.1", ["Meta"] = meta });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());

        string PortOf(int service) => (dovecot.FirstPort + service).ToString(CultureInfo.InvariantCulture);
    }

    private async Task WriteProxyFilesAsync(TestAuthority authority)
    {
        using var certificate = authority.Server();
        await File.WriteAllTextAsync(Authority, authority.Issuer.Root.ExportCertificatePem());
        await File.WriteAllTextAsync(_folder.File("cert.pem"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(_folder.File("key.pem"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(_folder.File("master"), DovecotOptions.MasterPassword + "\n");
        var users = from store in new[] { "store-1", "store-2", ReplayStore }
                    from number in Enumerable.Range(1, UsersPerStore)
                    select new
                    {
                        name = NameOf(store, number),
                        home = store,
                        password = "{PLAIN}" + (store == ReplayStore ? DovecotOptions.UserPassword : "secret")
                    };
        users = users.Concat(MoreUsers.Select(name => new { name, home = "store-1", password = "{PLAIN}secret" }));
        var master = new { name = Master, password = "{PLAIN}boss", mayActAs = users.Select(user => user.name) };
        await File.WriteAllTextAsync(
            _folder.File("users.json"), JsonSerializer.Serialize(new { domains = new[] { "example.org" }, users = users.Append<object>(master) }));
        var listeners = from entry in new[]
                        {
                            ("imap", 143, "starttls"), ("imap", 993, "implicit"), ("pop3", 110, "starttls"), ("pop3", 995, "implicit"),
                            ("submission", 587, "starttls"), ("submission", 465, "implicit"), ("mx", 25, "starttls"), ("lmtp", 24, "none"),
                            ("sieve", 4190, "starttls"),
                        }
                        select new { Protocol = entry.Item1, Address = "127.0.0.1", Port = Port(entry.Item2), Tls = entry.Item3 };
        await File.WriteAllTextAsync(_folder.File("proxy.json"), JsonSerializer.Serialize(new
        {
            Node = new { Name = "proxy-1", HostName = "localhost", Address = "127.0.0.1" },
            Transport = "auto",
            Listeners = listeners,
            Tls = new { Certificate = "cert.pem", Key = "key.pem" },
            Authentication = new { MasterSeparator = "*" },
            Directory = new { Provider = "file", File = new { Path = "users.json" } },
            Consul = new { Address = _agent!.Endpoint.ToString() },
            Stores = new { Login = "master", DovecotOptions.MasterUser, MasterPasswordFile = "master", Tls = new { Authorities = "ca.pem" } },
            Http = new { Admin = $"127.0.0.1:{Port(7081)}" },
            Log = new { Level = "debug" },
        }));
    }

    private static string NameOf(string store, int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}-{store}@example.org");
}
