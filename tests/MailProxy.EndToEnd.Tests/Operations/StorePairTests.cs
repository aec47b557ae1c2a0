using System.Net.Sockets;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Two nodes of one store, and a proxy, as processes. The test's output shows how long users could not reach their mail.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class StorePairTests : IChaosProxies, IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private readonly ChaosJournal _journal = new();
    private readonly int[] _proxyPorts = [HeldPort.Take(), HeldPort.Take()];
    private readonly List<IAsyncDisposable> _running = [];
    private EmbeddedConsulAgent _agent = null!;

    public int ImapPort(int proxy) => _proxyPorts[0];

    public int Pop3Port(int proxy) => throw new NotSupportedException();

    public int MxPort(int proxy) => _proxyPorts[1];

    public async ValueTask InitializeAsync() => _running.Add(_agent = await EmbeddedConsulAgent.StartAsync(
        new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None));

    public async ValueTask DisposeAsync()
    {
        foreach (var part in Enumerable.Reverse(_running))
        {
            await part.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Theory]
    [InlineData("heap")]
    [InlineData("hashed")]
    [Trait(Tier.Name, Tier.Alone)]
    public Task A_standby_takes_over_from_a_killed_and_from_a_frozen_node(string engine) => RunAsync(new { Engine = engine }, "has all mail", async nodes =>
    {
        var backup = await ForeignProgram.RunAsync(
            MailProxyProcess.Command[0],
            [.. MailProxyProcess.Command[1..], "store", "backup", _folder.File("backup.tar"), "--config", _folder.File("second.json")]);
        Assert.Contains("Run the command on the node that serves", backup.Expect(1).Errors, StringComparison.Ordinal);
        await FailAsync("killed", nodes[0].KillAsync);
        await nodes[0].StartAsync();
        await SeeAsync(nodes[1], "has all mail");
        await FailAsync("frozen", () => Task.Run(nodes[1].Freeze));
        nodes[1].Thaw();
        await SeeAsync(nodes[1], "has taken the store over");
    });

    [Fact]
    public async Task With_PostgreSQL_the_store_outlives_a_node_and_a_database_server()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        await using var primary = await PostgresServer.StartAsync();
        await using var standby = await primary.StartStandbyAsync();
        var connection = $"Host=127.0.0.1:{primary.Port},127.0.0.1:{standby.Port};Username=owner;Database=postgres;SSL Mode=Disable";
        await RunAsync(new { Engine = "database", Database = new { ConnectionString = connection } }, "serves the store", async nodes =>
        {
            await FailAsync("frozen", () => Task.Run(nodes[0].Freeze));
            await nodes[0].KillAsync();
            await nodes[0].StartAsync();
            await FailAsync("its database server killed", async () =>
            {
                await primary.KillAsync();
                await standby.ExecuteAsync("SELECT pg_promote()");
            });
        });
    }

    private async Task RunAsync(object store, string ready, Func<ChaosNode[], Task> faults)
    {
        var users = Enumerable.Range(0, 5).Select(number => new ChaosUser(number, _journal)).ToList();
        await File.WriteAllTextAsync(_folder.File("master"), "master secret\n");
        Write("users",
            new { domains = new[] { "example.org" }, users = users.Select(user => new { name = user.Name, password = "{PLAIN}secret", home = "store-1" }) });
        ChaosNode[] nodes = [Node("first", store), Node("second", store)];
        var proxy = new ChaosNode("proxy", "serves imap", "proxy", "--config", Write("proxy", new
        {
            Node = new { Name = "proxy-1", HostName = "localhost", Address = "127.0.0.1" },
            Listeners = new[] { Listener("imap", ImapPort(0)), Listener("mx", MxPort(0)) },
            Authentication = new { ClearText = "loopback" },
            Directory = new { Provider = "file", File = new { Path = "users.json" } },
            Consul = new { Address = _agent.Endpoint.ToString() },
            Stores = new { Login = "master", MasterUser = "proxy", MasterPasswordFile = "master" },
        }));
        _running.AddRange([proxy, .. nodes]);
        await nodes[0].StartAsync();
        await SeeAsync(nodes[0], "Registered service");
        await Task.WhenAll(nodes[1].StartAsync(), proxy.StartAsync());
        await SeeAsync(nodes[0], ready);

        using var stop = new CancellationTokenSource();
        var senders =
            Task.WhenAll(Enumerable.Range(0, 4).Select(number => new Deliveries(this, users, number, new(number), _journal, pause: 20).RunAsync(stop.Token)));
        try
        {
            await faults(nodes);
        }
        finally
        {
            await stop.CancelAsync();
            await senders;
        }

        await Task.WhenAll(users.Select(new LastVisits(this, _journal).CheckAsync));
        TestContext.Current.TestOutputHelper?.WriteLine(_journal.Summary());
        var logs = nodes.Append(proxy).Select(node => string.Join('\n', node.Runs[^1].Output.Split('\n').Where(IsProblem).TakeLast(10)));
        Assert.True(_journal.Violations.Count == 0, $"{string.Join("\n\n", logs)}\n\n{_journal.Explain([])}");

        static bool IsProblem(string line) => !line.Contains(" INF ", StringComparison.Ordinal);
    }

    // Causes a fault. Mail must be acknowledged both before and after it.
    private async Task FailAsync(string how, Func<Task> fault)
    {
        await AcknowledgedAsync();
        var began = ChaosClock.Now;
        await fault();
        List<Task<bool>> logins = [];
        await UntilAsync(() =>
        {
            logins.Add(TryLogInAsync());
            return logins.Exists(login => login is { IsCompletedSuccessfully: true, Result: true });
        });
        _journal.Took($"a login works again, the node {how}", ChaosClock.Now - began);
        await (how == "frozen" ? Task.CompletedTask : AcknowledgedAsync());
    }

    private async Task<bool> TryLogInAsync()
    {
        try
        {
            await using var imap = await StrictImap.ConnectAsync(ImapPort(0));
            return (await imap.CommandAsync($"LOGIN {ChaosUser.NameOf(0)} secret")).StartsWith("OK", StringComparison.Ordinal);
        }
        catch (Exception error) when (error is ChaosCutException or ChaosByeException or SocketException)
        {
            return false;
        }
    }

    private Task AcknowledgedAsync()
    {
        var wanted = _journal.CountOf("messages acknowledged by mx") + 30;
        return UntilAsync(() => _journal.CountOf("messages acknowledged by mx") >= wanted);
    }

    private static Task SeeAsync(ChaosNode node, string text) =>
        UntilAsync(() => node.Runs[^1].Output.Contains(text, StringComparison.Ordinal), () => node.Runs[^1].Output);

    private static Task UntilAsync(Func<bool> condition, Func<string>? explain = null) => Eventually.TrueAsync(condition, explain, everyMilliseconds: 250);

    private ChaosNode Node(string role, object store)
    {
        var settings = JsonSerializer.SerializeToNode(store)!;
        settings["Data"] = role;
        return new(role, "This node", "store", "--config", Write(role, new
        {
            Node = new { Name = "store-1", HostName = "localhost", Address = "127.0.0.1" },
            Store = settings,
            Pair = new { Role = role, Port = HeldPort.Take() },
            Listeners = new[] { Listener("imap", HeldPort.Take()), Listener("lmtp", HeldPort.Take()) },
            Access = new { AllowClearText = true, MasterUser = "proxy", MasterPasswordFile = "master" },
            Consul = new { Address = _agent.Endpoint.ToString() },
        }));
    }

    private static object Listener(string protocol, int port) => new { Protocol = protocol, Address = "127.0.0.1", Port = port, Tls = "none" };

    private string Write(string name, object content)
    {
        File.WriteAllText(_folder.File(name + ".json"), JsonSerializer.Serialize(content));
        return _folder.File(name + ".json");
    }
}
