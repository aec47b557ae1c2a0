using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Two Dovecots, a Consul agent that knows them, and a real <c>mailproxy proxy</c> in front. Each test takes its own users.</summary>
public abstract class DovecotCluster : IAsyncLifetime, IMailCluster
{
    private const int UsersPerStore = 20;

    private readonly ClusterBuilder _builder = new();
    private readonly HttpClient _http = new();
    private readonly Dictionary<string, int> _taken = [];
    private EmbeddedConsulAgent? _agent;

    /// <summary>At this store, the proxy logs in with the user's own password. It is the Dovecot of store-1 under another name.</summary>
    internal const string ReplayStore = "store-replay";

    /// <summary>A master user, who may log in as any other user. The password is <c>boss</c>.</summary>
    internal const string Master = "boss@example.org";

    /// <summary>The Dovecot of store-1.</summary>
    internal DovecotServer First { get; private set; } = null!;

    /// <summary>The Dovecot of store-2.</summary>
    internal DovecotServer Second { get; private set; } = null!;

    internal MailProxyProcess Proxy { get; private set; } = null!;

    public string Authority => _builder.File("ca.pem");

    private protected abstract DovecotTls Tls { get; }

    /// <summary>True if the proxy sends the client's address to the Dovecots in a PROXY header.</summary>
    private protected virtual bool HasProxyHeader => false;

    /// <summary>Extra text for the configuration of both Dovecots.</summary>
    private protected virtual string More => "";

    /// <summary>More users of store-1, with the password <c>secret</c>.</summary>
    private protected virtual string[] MoreUsers => [];

    internal string ProxyFile => _builder.File("proxy.json");

    public int Port(int standard) => _builder.Port(standard);

    /// <summary>The result of <see cref="Port"/> as text.</summary>
    public string PortText(int standard) => _builder.PortText(standard);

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

        _builder.AllowTraversal();
        First = AddDovecot("store-1", 9100);
        Second = AddDovecot("store-2", 9200);
        await Task.WhenAll(First.InstallAsync(_builder.Authority), Second.InstallAsync(_builder.Authority));
        _agent = await _builder.StartConsulAsync();
        await RegisterAsync("store-1", First.Options, "master", Tls == DovecotTls.None ? "none" : "starttls");
        await RegisterAsync("store-2", Second.Options, "master", Tls == DovecotTls.None ? "none" : "implicit");
        await RegisterAsync(ReplayStore, First.Options, "password", Tls == DovecotTls.None ? "none" : "starttls");
        WriteProxyFiles();
        Proxy = _builder.Start("proxy", "--config", ProxyFile);
        await Proxy.SeeAsync("Proxy proxy-1 serves");
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _builder.DisposeAsync();
        _http.Dispose();
    }

    private DovecotServer AddDovecot(string name, int offset) => _builder.Add(
        new DovecotServer(new DovecotOptions(_builder.File(name), Port(offset), Tls) { TakesProxyHeader = HasProxyHeader, More = More }));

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

    private void WriteProxyFiles()
    {
        _builder.WriteAuthority("ca.pem");
        _builder.WriteServerCertificate("tls");
        _builder.Write("master", DovecotOptions.MasterPassword + "\n");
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
        _builder.WriteUsers(users.Append<object>(master));
        var listeners = from entry in new[]
                        {
                            ("imap", 143, "starttls"), ("imap", 993, "implicit"), ("pop3", 110, "starttls"), ("pop3", 995, "implicit"),
                            ("submission", 587, "starttls"), ("submission", 465, "implicit"), ("mx", 25, "starttls"), ("lmtp", 24, "none"),
                            ("sieve", 4190, "starttls"),
                        }
                        select _builder.Listener(entry.Item1, entry.Item2, entry.Item3);
        _builder.WriteJson("proxy.json", new
        {
            Node = ClusterBuilder.Node("proxy-1"),
            Transport = "auto",
            Listeners = listeners,
            Tls = new { Certificate = "tls.crt", Key = "tls.key" },
            Authentication = new { MasterSeparator = "*" },
            Directory = new { Provider = "file", File = new { Path = "users.json" } },
            Consul = new { Address = _agent!.Endpoint.ToString() },
            Stores = new { Login = "master", DovecotOptions.MasterUser, MasterPasswordFile = "master", Tls = new { Authorities = "ca.pem" } },
            Http = new { Admin = $"127.0.0.1:{Port(7081)}" },
            Log = new { Level = "debug" },
        });
    }

    private static string NameOf(string store, int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}-{store}@example.org");
}
