using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Many;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>
/// The cluster of docs/install.md, with a real Consul and its access control: two reference stores, a proxy, and two nodes for operations, each from its
/// example in config/. The test changes only names, addresses, ports, folders and Relay:SenderPatience.
/// </summary>
internal sealed class InstalledCluster : IMailCluster, IAsyncDisposable
{
    public const string Token = "aLongAndRandomAdminToken";
    public const string Public = "proxy-1";
    public const string First = "operations-1";
    public const string Second = "operations-2";
    public const string DoveadmPassword = "only-operators-know";

    private static readonly string[] OtherUsers = ["o'brien@example.org", "alice@old.example", "bob@old.example", "carol@old.example"];

    private readonly ClusterBuilder _builder = new();
    private readonly Dictionary<string, int> _adminPorts = new() { [Public] = HeldPort.Take(), [First] = HeldPort.Take(), [Second] = HeldPort.Take() };

    public GuardedConsul Consul { get; } = new();

    public Dictionary<string, MailProxyProcess> Nodes { get; } = [];

    public IReadOnlyList<string> Users { get; private init; } = [];

    public TestAuthority Issuer => _builder.Authority;

    public Dictionary<(string Store, int Standard), int> StorePorts { get; } = [];

    private bool HasOtherStores { get; init; }

    private Action<JsonNode, string>? Change { get; init; }

    public string Authority => File("stores-ca.pem");

    public string Logs => string.Join('\n', Nodes.Select(node => $"== {node.Key}\n{string.Join('\n', node.Value.Output.Split('\n').TakeLast(25))}"));

    /// <summary>Starts the cluster, and gives all slots to store-1.</summary>
    /// <param name="hasOtherStores">True to give the nodes the proxies' account and doveadm's password too.</param>
    /// <param name="change">Changes the configuration of the node with the given name.</param>
    public static async Task<InstalledCluster> StartAsync(int users, bool hasOtherStores = false, Action<JsonNode, string>? change = null)
    {
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul: set CONSUL_BINARY, or put consul into PATH");
        var cluster = new InstalledCluster
        {
            Users = [.. Enumerable.Range(1, users).Select(ManyCluster.NameOf), .. hasOtherStores ? OtherUsers : []],
            HasOtherStores = hasOtherStores,
            Change = change,
        };
        return await ClusterBuilder.StartAsync(cluster, _ => cluster.InstallAsync());
    }

    public int Port(int standard) => _builder.Port(standard);

    public string File(string name) => _builder.File(name);

    public string UrlOf(string node) => $"https://127.0.0.1:{_adminPorts[node]}";

    /// <summary>Starts a command that a node runs.</summary>
    public MailProxyProcess StartAt(string node, params string[] arguments) =>
        MailProxyProcess.Start([.. arguments, "--api", UrlOf(node), "--api-token-file", File("admin.token"), "--api-authorities", Authority]);

    public Task<string> RunAtAsync(string node, int exit, params string[] arguments) => EndAsync(StartAt(node, arguments), exit);

    /// <summary>Runs a command in a terminal, with the proxy's configuration.</summary>
    public Task<string> RunAsync(int exit, params string[] arguments) => EndAsync(MailProxyProcess.Start([.. arguments, "--config", File($"{Public}.json")]), exit);

    /// <summary>The same, with an operator's token as docs/install.md gives it.</summary>
    public Task<string> RunAsOperatorAsync(int exit, params string[] arguments) => EndAsync(StartAsOperator(arguments), exit);

    public MailProxyProcess StartAsOperator(params string[] arguments)
    {
        var export = PageBlock.Read("install.md", "Let commands reach the proxies").Single(block => block.Text.Contains("ConsulTokenFile", StringComparison.Ordinal));
        return MailProxyProcess.StartWithin(
            ["bash", "-euc", $"cd '{_builder.Folder.Path}'\n{export.Text}exec \"$@\"", "bash"], [.. arguments, "--config", File($"{Public}.json")]);
    }

    /// <summary>Starts a command in a terminal, with the configuration of a node for operations.</summary>
    public MailProxyProcess StartCommand(params string[] arguments) => MailProxyProcess.Start([.. arguments, "--config", File($"{First}.json")]);

    public Task<string> CommandAsync(int exit, params string[] arguments) => EndAsync(StartCommand(arguments), exit);

    public Task RestartProxyAsync() => (Nodes[Public] = MailProxyProcess.Start("proxy", "--config", File($"{Public}.json"))).SeeAsync(" serves ");

    public Task RestartStoreAsync(string store) => (Nodes[store] = MailProxyProcess.Start("store", "--config", File($"{store}.json"))).SeeAsync(" serves ");

    /// <summary>Sends a request to a path below <c>/api/v1</c>.</summary>
    public async Task<(HttpStatusCode Status, JsonNode Body)> AskAsync(string node, HttpMethod method, string path)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(_builder.Authority.Authorities);
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromMinutes(3) };
        using var request = new HttpRequestMessage(method, $"{UrlOf(node)}/api/v1{path}") { Headers = { Authorization = new("Bearer", Token) } };
        using var answer = await http.SendAsync(request);
        return (answer.StatusCode, JsonNode.Parse(await answer.Content.ReadAsStringAsync())!);
    }

    /// <summary>Waits until the newest job has this state, and returns it.</summary>
    public async Task<JsonNode> JobAsync(string state)
    {
        JsonNode? job = null;
        await Eventually.TrueAsync(
            async () => (job = (await AskAsync(Public, HttpMethod.Get, "/jobs")).Body["jobs"]?.AsArray().FirstOrDefault()) is not null && (string?)job["state"] == state,
            () => $"{job}\n{Logs}", everyMilliseconds: 300, within: TimeSpan.FromMinutes(3));
        return job!;
    }

    public async Task<string?> StoreOfAsync(string user) => (string?)(await AskAsync(Public, HttpMethod.Get, $"/users/{user}/route")).Body[0]!["store"];

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes.Values)
        {
            await node.DisposeAsync();
        }

        await Consul.DisposeAsync();
        await _builder.DisposeAsync();
    }

    /// <summary>Runs a command that must succeed, and returns only its standard output.</summary>
    public Task<string> PrintAsync(params string[] arguments) =>
        EndAsync(MailProxyProcess.Start([.. arguments, "--config", File($"{Public}.json")]), 0, withErrors: false);

    private async Task<string> EndAsync(MailProxyProcess started, int exit, bool withErrors = true)
    {
        await using var command = started;
        var code = await command.ExitAsync();
        Assert.True(code == exit, $"The command ended with {code}:\n{command.Output}\n{Logs}");
        return withErrors ? command.Output : command.StandardOutput;
    }

    private async Task InstallAsync()
    {
        await Consul.StartAsync();
        await Consul.IssueAsync(File("consul.token"), GuardedConsul.Policy("A proxy"));
        await Consul.IssueAsync(File("store.token"), GuardedConsul.Policy("A reference store"));
        await Consul.IssueAsync(File("operator.token"), GuardedConsul.Policy("An operator"));
        WriteFiles();
        Start("store", "store.json", "store-1", Store);
        Start("store", "store.json", "store-2", Store);
        Start("proxy", "proxy.json", Public, PublicProxy);
        Start("proxy", "proxy-operations.json", First, Admin);
        Start("proxy", "proxy-operations.json", Second, Admin);
        await Task.WhenAll(Nodes.Values.Select(node => node.SeeAsync(" serves ")));
        await Eventually.TrueAsync(
            async () => (await AskAsync(First, HttpMethod.Get, "/stores")).Body["stores"]?.AsArray().Count(store => (string?)store!["health"] == "online") == 2,
            () => Logs, everyMilliseconds: 200);
        await RunAsOperatorAsync(0, "slots", "rebalance", "--add", "store-1");
    }

    private void WriteFiles()
    {
        foreach (var name in new[] { "stores-ca.pem", "proxies-ca.pem", "admin-ca.pem" })
        {
            _builder.WriteAuthority(name);
        }

        foreach (var name in new[] { "tls", "store-2", "admin" })
        {
            _builder.WriteServerCertificate(name);
        }

        _builder.WriteClientCertificate("proxy-client", Public);
        _builder.WriteClientCertificate("store-client", "store-2.mail.example.org");
        _builder.Write("admin.token", Token);
        _builder.Write("master.password", Dovecot.DovecotOptions.MasterPassword);
        _builder.Write("doveadm.password", DoveadmPassword);
        var users = Users.Select(name => ClusterBuilder.User(name));
        _builder.WriteJson("users.json", new { domains = new[] { "example.org", "old.example" }, users });
    }

    private void Start(string kind, string example, string name, Action<JsonNode, string> adapt)
    {
        var config = JsonNode.Parse(ShippedFile.Read("config", example), documentOptions: new() { CommentHandling = JsonCommentHandling.Skip })!;
        config["Node"] = new JsonObject { ["Name"] = name, ["HostName"] = "localhost", ["Address"] = "127.0.0.1" };
        config[nameof(Consul)]!["Address"] = Consul.Address;
        config[nameof(Consul)]!["TokenFile"] = kind == "store" ? "store.token" : "consul.token";
        foreach (var listener in config["Listeners"]?.AsArray() ?? [])
        {
            listener!["Address"] = "127.0.0.1";
            var standard = (int)listener["Port"]!;
            listener["Port"] = kind == "store" ? StorePorts[(name, standard)] = HeldPort.Take() : Port(standard);
        }

        if (HasOtherStores)
        {
            var account = config[kind == "store" ? "Access" : "Stores"]!;
            (account["MasterUser"], account["MasterPasswordFile"]) = (Dovecot.DovecotOptions.MasterUser, "master.password");
            if (kind == "store")
            {
                config["Tls"]!["RequireClientCertificate"] = false;
                config["Listeners"]!.AsArray().Add(
                    new JsonObject { ["Protocol"] = "sieve", ["Address"] = "127.0.0.1", ["Port"] = HeldPort.Take(), ["Tls"] = "implicit" });
            }
            else if (name != Public)
            {
                config["Admin"]!["DoveadmPasswordFile"] = "doveadm.password";
            }
        }

        adapt(config, name);
        Change?.Invoke(config, name);
        _builder.Write($"{name}.json", config.ToJsonString());

        // Tests freeze stores.
        var apart = kind == "store" ? Programs.OwnSession : [];
        Nodes[name] = MailProxyProcess.StartWithin(apart, kind, "--config", File($"{name}.json"));
    }

    private void Store(JsonNode config, string name) => config["Store"] = new JsonObject { ["Data"] = File(name) };

    private void PublicProxy(JsonNode config, string name)
    {
        // For StuckDelivery.
        (config["Relay"] ??= new JsonObject())["SenderPatience"] = "00:05:00";
        config["Routing"]!["LastGood"]!["File"] = File("routing.json");
        config["History"]!["Folder"] = File("history");
        config["Http"]!["Listen"] = $"127.0.0.1:{Port(7080)}";
        config["Http"]!["Admin"] = $"127.0.0.1:{Port(7081)}";
        config["Http"]!["AgentCheck"] = $"127.0.0.1:{Port(7082)}";
        var section = PageBlock.Read("install.md", "Let commands reach the proxies")[0].Text;
        config["Admin"] = JsonNode.Parse($"{{{section}}}", documentOptions: new() { CommentHandling = JsonCommentHandling.Skip })!["Admin"]!.DeepClone();
        Admin(config, name);
    }

    private void Admin(JsonNode config, string name)
    {
        config["Admin"]!["Address"] = "127.0.0.1";
        config["Admin"]!["Port"] = _adminPorts[name];
    }
}
