using System.Globalization;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Migration;

/// <summary>
/// The setup for replacing a proxy. It has two Dovecots at 127.0.0.2 and 127.0.0.3, a Consul agent, and clients. The clients' port can be switched from the old
/// proxy to the new one.
/// </summary>
internal sealed class MigrationRig : IAsyncDisposable
{
    // Dovecot's unprivileged processes must be able to traverse the folder.
    private const UnixFileMode Passable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;

    private readonly Stack<IAsyncDisposable> _parts = new();
    private readonly int _oldFirstPort = PortBase.FindForDovecot();
    private EmbeddedConsulAgent? _consul;

    public MigrationRig() => File.SetUnixFileMode(Folder.Path, Passable);

    public static IReadOnlyList<string> Users { get; } = [.. Enumerable.Range(0, 12).Select(number => $"user{number}@example.org")];

    public TempDirectory Folder { get; } = new();

    /// <summary>The port of the old proxy.</summary>
    public int OldPort => _oldFirstPort + 43;

    /// <summary>The port of the new proxy.</summary>
    public int NewPort { get; } = HeldPort.Take();

    /// <summary>The IMAP port of both Dovecots.</summary>
    public int StorePort => Stores[0].Options.FirstPort + 43;

    public IReadOnlyList<DovecotServer> Stores { get; private set; } = [];

    public MovingPort Port { get; private set; } = null!;

    public SteadyLogins Logins { get; private set; } = null!;

    public T Add<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }

    /// <summary>Starts the Dovecots, with shared or separate mailboxes.</summary>
    public async Task StartStoresAsync(bool isShared)
    {
        var first = PortBase.FindForDovecot();
        var shared = Folder.File("shared");
        System.IO.Directory.CreateDirectory(shared);
        File.SetUnixFileMode(shared, (UnixFileMode)0b111_111_111);
        Stores = [.. from number in new[] { 2, 3 }
                     let location = isShared ? $"mail_location = maildir:{shared}/%u" : ""
                     select Add(new DovecotServer(new DovecotOptions(Folder.File($"dovecot-{number}"), first, DovecotTls.None)
                     {
                         Address = $"127.0.0.{number}",
                         More = location,
                     }))];
        await Task.WhenAll(Stores.Select(store => store.InstallAsync(new TestAuthority())));
        _consul = Add(await EmbeddedConsulAgent.StartAsync(
            new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None));
    }

    /// <summary>Starts the old proxy: a Dovecot that only forwards sessions.</summary>
    public async Task<WatchedProcess> StartDovecotProxyAsync(string users, string configuration)
    {
        await File.WriteAllTextAsync(Folder.File("passwd"), users);
        var proxy = Add(new DovecotServer(new DovecotOptions(Folder.File("proxy"), _oldFirstPort, DovecotTls.Offered)
        {
            Setup = DovecotSetup.Debian,
            More = configuration,
        }));
        await proxy.InstallAsync(new TestAuthority());
        return proxy.Process;
    }

    /// <summary>Starts the clients. At first they log in through the old proxy.</summary>
    /// <param name="oldPort">The old proxy's port, if that proxy chose the port itself.</param>
    public async Task OpenAsync(int? oldPort = null)
    {
        Port = Add(await MovingPort.StartAsync(Folder, oldPort ?? OldPort, NewPort));
        Logins = Add(new SteadyLogins(Port.Port, Users, DovecotOptions.UserPassword));
        await Logins.SeeAsync(Users.Count);
    }

    /// <summary>Runs <c>mailproxy import</c> and returns its output.</summary>
    public static async Task<string> ImportAsync(params string[] arguments)
    {
        await using var import = MailProxyProcess.Start(["import", .. arguments]);
        Assert.True(await import.ExitAsync() == 0, import.Output);
        return import.Output;
    }

    /// <summary>Runs the script that an import wrote, which registers the stores in Consul.</summary>
    public async Task RegisterAsync(string script) => (await ForeignProgram.RunAsync(
        "sh", [script], environment: new Dictionary<string, string> { ["CONSUL_HTTP_ADDR"] = _consul!.Address })).Expect(0);

    /// <summary>Routes all users of the domain to this store.</summary>
    public async Task PutDomainAsync(string store)
    {
        using var http = new HttpClient();
        using var answer = await http.PutAsync(new Uri($"{_consul!.Address}/v1/kv/mailproxy/domains/example.org"), new StringContent(store));
        Assert.True(answer.IsSuccessStatusCode);
    }

    /// <summary>Starts MailProxy with the users file and Consul, and waits until it is ready.</summary>
    public Task<MailProxyProcess> StartProxyAsync() => StartProxyAsync(new()
    {
        ["Directory"] = new { Provider = "file", File = new { Path = "users.json" } },
        ["Consul"] = new { Address = _consul!.Endpoint.ToString() },
        ["Routing"] = new { LastGood = new { File = "routing.json" }, Servers = new { PlacesPerSecond = 4096 } },
        ["Stores"] = new { Login = "password", DovecotOptions.MasterUser, MasterPasswordFile = "master" },
    });

    /// <summary>Starts MailProxy with the given settings.</summary>
    public async Task<MailProxyProcess> StartProxyAsync(Dictionary<string, object> settings)
    {
        settings["Node"] = new { Name = "new", HostName = "mail.example.org", Address = "127.0.0.1" };
        settings["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = NewPort, Tls = "none" } };
        settings["Authentication"] = new { ClearText = "loopback" };
        settings["Log"] = new { Level = "information" };
        await File.WriteAllTextAsync(Folder.File("master"), DovecotOptions.MasterPassword + "\n");
        await File.WriteAllTextAsync(Folder.File("proxy.json"), JsonSerializer.Serialize(settings));
        var proxy = Add(MailProxyProcess.Start("proxy", "--config", Folder.File("proxy.json")));
        await proxy.SeeAsync("Proxy new serves");
        return proxy;
    }

    /// <summary>Returns the users in a Dovecot's login log lines. Only lines that contain <paramref name="text"/> count.</summary>
    public static HashSet<string> UsersAt(DovecotServer store, string text = "") =>
        [.. from line in store.Process.Output.Split('\n')
            where line.Contains("Login: user=<", StringComparison.Ordinal) && line.Contains(text, StringComparison.Ordinal)
            select line.Split("user=<")[1].Split('>')[0]];

    /// <summary>The user's host in the old proxy's map. Users alternate between the two Dovecots.</summary>
    public static string HostOf(int user) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.{2 + (user % 2)}");

    /// <summary>Stops the clients. Asserts that no login failed, and that each user logged in only at the Dovecot that the old proxy's map names.</summary>
    public async Task ExpectHomesAsync()
    {
        Assert.Empty(await Logins.EndAsync());
        for (var store = 0; store < Stores.Count; store++)
        {
            Assert.Equal(Users.Where((_, user) => user % 2 == store).Order(StringComparer.Ordinal), UsersAt(Stores[store]).Order(StringComparer.Ordinal));
        }
    }

    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        Folder.Dispose();
    }
}
