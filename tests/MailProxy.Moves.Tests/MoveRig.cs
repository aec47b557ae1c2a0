using MailProxy.Benchmarks.Scale;
using MailProxy.Dev.Agent;
using MailProxy.Directory;
using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Clients;
using MailProxy.Moves.Ledger;
using MailProxy.Operations;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Moving;
using MailProxy.Routing;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Store.Sieve;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Moves.Tests;

/// <summary>Runs the real operations on the stores "old" and "new" in memory, and the embedded Consul. Users begin at "old".</summary>
internal sealed class MoveRig : IAsyncDisposable
{
    public const string Alice = "alice@example.org";

    // Only a test that waits for the fake clock in vain takes so long.
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SimulatedDirectory _directory = new();
    private readonly Dictionary<string, Action> _atSteps = [];
    private readonly EmbeddedConsulAgent _agent;
    private readonly IConsulClient _client;
    private readonly MoveLedger _ledger;

    private MoveRig(EmbeddedConsulAgent agent, MoveClock clock, Kind from, Kind to)
    {
        _agent = agent;
        Clock = clock;
        ConsulLine = new(agent);
        Consul = new() { Address = agent.Address, Network = ConsulLine };
        _client = ConsulClients.Create(Consul, TimeProvider.System);
        _ledger = new(Consul, TimeProvider.System);
        Network = new(clock);
        Old = Create(from, "old");
        New = Create(to, "new");
        if (from == Kind.Reference)
        {
            // The setting pop3_uidl_format that the manual asks for.
            New.UidlFormat = Old.UidlFormat;
        }

        (Old as MemoryDovecot)?.ImapcHost = New;
        (New as MemoryDovecot)?.ImapcHost = Old;
    }

    public MoveClock Clock { get; }

    public ConsulLine ConsulLine { get; }

    public ConsulOptions Consul { get; }

    public SimulatedDirectory Users => _directory;

    public MemoryNetwork Network { get; }

    public MemoryStore Old { get; }

    public MemoryStore New { get; }

    /// <summary>It exists only once something has been set aside.</summary>
    public string SetAsideFolder { get; } = Path.Combine(Path.GetTempPath(), $"mailproxy-set-aside-{Guid.NewGuid():N}");

    /// <summary>The real one may be a container's own layer.</summary>
    public string SetAsideFileSystem { get; set; } = "ext4";

    public TimeSpan NfsCacheTime { get; set; }

    public string Operator { get; set; } = "operator";

    /// <summary>The routes of the node that runs the operations. While this is null, each loads them as in a terminal.</summary>
    public RoutingService? Node { get; private set; }

    public static MoveUserRequest Move { get; } = new() { User = Alice, Store = "new" };

    /// <summary>Alice has the messages a and b in her INBOX, and w in the folder Work.</summary>
    public static async Task<MoveRig> StartAsync(Kind from, Kind to)
    {
        var clock = new MoveClock();
        var rig = new MoveRig(await EmbeddedConsulAgent.StartAsync(new() { Port = 0 }, NullLogger.Instance, clock, default), clock, from, to);
        await rig.ListProxyAsync();
        await rig.RegisterAsync(rig.Old);
        await rig.RegisterAsync(rig.New);
        await rig.PutAsync("domains/example.org", "old");
        rig.Old.Deliver(Alice, "a");
        rig.Old.Deliver(Alice, "b");
        rig.Old.Deliver(Alice, "w", "Work");
        return rig;
    }

    public Task RegisterAsync(MemoryStore store) => _client.Agent.RegisterServiceAsync(
        new() { Id = store.Id, Name = Consul.StoreServiceName, Address = store.Address, Meta = store.Meta }, default);

    public Task PutAsync(string key, string value) => _client.Kv.PutAsync($"{Consul.Prefix}/{key}", Encoding.UTF8.GetBytes(value), default);

    public async Task StartNodeAsync()
    {
        Node = new(new() { Address = _agent.Address, Network = new ConsulLine(_agent) }, NullLoggerFactory.Instance, TimeProvider.System);
        Node.Start();
        await Node.ReadyAsync(default);
    }

    /// <summary>The user's store, followed by the step of a move that has not ended.</summary>
    public async Task<string> WhereAsync(string user = Alice)
    {
        var store = (await _ledger.PinAsync(user, default))?.Store ?? "old";
        var move = (await _ledger.ListAsync(default)).SingleOrDefault(listing => listing.Move.User == user);
        return move is null ? store : $"{store} {move.Move.Step}";
    }

    /// <summary>Runs a command that must succeed, and returns what it has printed.</summary>
    public async Task<string> DoAsync(Request request)
    {
        var (exit, output) = await RunAsync(request, default);
        Assert.True(exit == 0, output);
        return output;
    }

    /// <summary>Runs a command that must fail, and returns what it has printed.</summary>
    public async Task<string> FailAsync(Request request)
    {
        var (exit, output) = await RunAsync(request, default);
        Assert.True(exit == 1, output);
        return output;
    }

    /// <summary>Continues or undoes Alice's move.</summary>
    public Task<string> ResumeAsync(bool abort = false) => DoAsync(new MoveUserRequest { User = Alice, Resume = !abort, Abort = abort });

    /// <summary>Stops a command before a store gets the last of these requests.</summary>
    public async Task InterruptAsync(Request request, params string[] before)
    {
        using var stop = new CancellationTokenSource();
        Before(before, stop.Cancel);
        var (_, output) = await RunAsync(request, stop.Token);
        Assert.True(stop.IsCancellationRequested, output);
    }

    /// <summary>Waits for these requests in their order, and acts before the last.</summary>
    public void Before(string[] requests, Action action) =>
        Network.Before(requests[0], requests.Length == 1 ? action : () => Before(requests[1..], action));

    /// <summary>Acts once when a move reports this step.</summary>
    public void AtStep(string step, Action action) => _atSteps[step] = action;

    public async Task<(int Exit, string Output)> RunAsync(Request request, CancellationToken stop)
    {
        using var output = new StringWriter();
        var call = Call(TextWriter.Synchronized(output)) with { Stop = stop };
        await using var cluster = call.Cluster;
        try
        {
            var answer = await OperationTable.For(request).RunAsync(call, request).WaitAsync(Patience, CancellationToken.None);
            return (answer.ExitCode, output.ToString());
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException($"The command hangs after '{Network.Requests.LastOrDefault()}':\n{output}", timeout);
        }
    }

    public OperationCall Call(TextWriter output) => new()
    {
        Operator = Operator,
        Cluster = new(new("proxy.json", IsNamed: true), Settings, new(_directory, Node!), output) { Time = Clock },
        Notes = output,
        Remarks = output,
        Report = report =>
        {
            output.WriteLine(report.ToText());
            if (report is MoveAnswer { Value: MoveStepLine line } && _atSteps.Remove(line.Step, out var action))
            {
                action();
            }
        },
    };

    public async ValueTask DisposeAsync()
    {
        if (Node is not null)
        {
            await Node.DisposeAsync();
        }

        _client.Dispose();
        _ledger.Dispose();
        Network.Dispose();
        await _directory.DisposeAsync();
        await _agent.DisposeAsync();
        if (System.IO.Directory.Exists(SetAsideFolder))
        {
            System.IO.Directory.Delete(SetAsideFolder, recursive: true);
        }
    }

    // A move needs a proxy. This one has no sessions, and is never behind with the routes.
    private async Task ListProxyAsync()
    {
        var session = await _client.Session.CreateAsync(new() { Name = "proxy" }, default);
        var report = Encoding.UTF8.GetBytes($$"""{"applied":{{long.MaxValue}},"slots":{{long.MaxValue}}}""");
        await _client.Kv.AcquireAsync($"{Consul.Prefix}/proxies/proxy", report, session, default);
        Clock.Confirm = async () =>
        {
            foreach (var listing in (await _ledger.ListAsync(default)).Where(listing => listing.Move.Step == MoveStep.Confirming))
            {
                await PutAsync($"moves/{listing.Move.Id}/acks/proxy", "{}");
            }
        };
    }

    private MemoryStore Create(Kind kind, string id) => kind switch
    {
        Kind.Reference => new MemoryReferenceStore(Network, id),
        Kind.Imap => new MemoryStore(Network, id),
        _ => new MemoryDovecot(Network, id) { IsMaildir = kind == Kind.Maildir },
    };

    private ClusterSettings Settings() => new()
    {
        Consul = Consul,
        OwnConsul = Consul,
        HasOperatorToken = true,
        Routing = new() { Mode = RoutingMode.Consul },
        Directory = new(),
        Homes = new(),
        MasterSeparator = "",
        Stores = new(),
        Own = new("node-2", null, null, 0, null),
        HttpAdmin = null,
        LoadAdminAccess = patience => new(null, null, null, patience),
        LoadProxySettings = () => throw new NotSupportedException("No store in memory checks passwords."),
        LoadStoreReach = Reach,
    };

    private StoreReach Reach()
    {
        var password = new Secret(Encoding.UTF8.GetBytes(MemoryStore.Password));
        var logins = new StoreLogins(new(), new(null, null), _ => new("proxy", password), () => null, Patience, Clock) { Network = Network };
        var foreign = new ForeignStoreAccess(logins, () => [MemoryStore.Password], new(ScriptCheck.ProblemOf, ScriptFolders.Rename));
        var deleting = new Moves.OldCopies.DeletingSettings(SetAsideFolder, NfsCacheTime) { FileSystemOf = _ => SetAsideFileSystem };
        return new(null, null, new([], "", logins.OpenReaderAsync), foreign) { Network = Network, Deleting = deleting };
    }
}

public enum Kind
{
    Reference,
    Mdbox,
    Maildir,
    Imap,
}
