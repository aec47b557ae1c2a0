using System.Collections.Concurrent;
using MailProxy.Http.Health;
using MailProxy.Proxy;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Milter;
using MailProxy.Routing.Health;
using MailProxy.Transport.Memory;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests;

/// <summary>A real proxy node with a fake clock. It opens no connection: the test says what its probes find.</summary>
internal sealed class WatchedProxy : IStoreProbe, IAsyncDisposable
{
    public WatchedProxy(int stores = 1, string lockFile = "")
        : this(new StaticRouting(new() { Mode = RoutingMode.Static, Stores = [.. Enumerable.Range(1, stores).Select(StoreOf)], LockFile = lockFile }))
    {
    }

    public WatchedProxy(string name, FakeTimeProvider time)
        : this(new StaticRouting(new() { Mode = RoutingMode.Static, Stores = [StoreOf(1), StoreOf(2)] }), name, time)
    {
    }

    public WatchedProxy(IRoutingSource routing, string name = "proxy-1", FakeTimeProvider? time = null)
    {
        Time = time ?? new();
        var settings = new ProxySettings(
            "mail.example.org", null, default, new(), new() { Login = StoreLoginMethod.Password }, new StoreTlsIdentity(null, null), null, new())
        {
            Milter = new() { Servers = [Milter] },
        };
        var proxy = new ProxyNode(
            settings, new MemoryTransport(Time), Users, routing.Router, NullLogger<ProxyNode>.Instance, Time, new Random(1));
        proxy.Health.ProbeWith(this);
        Node = new(name, proxy, Users, routing, Time)
        {
            Traffic = new(Time) { LastLogins = new(Time) },
            Checks = Checks,
            Dropped = () => [("access log", Dropped)],
            DirectoryOptions = () => new(),
        };
        Probes = new(Node, CancellationToken.None);
        Finder = new(Node, Probes);
    }

    public FakeTimeProvider Time { get; }

    public MilterServerOptions Milter { get; } = new() { Name = "spam", Address = "inet:11332@127.0.0.1" };

    public ScriptedDirectory Users { get; } = new();

    public List<IReadinessCheck> Checks { get; } = [];

    public long Dropped { get; set; }

    public WatchedNode Node { get; }

    public NodeProbes Probes { get; }

    public ProblemFinder Finder { get; }

    /// <summary>The result of a probe, by the store's id. Other stores work.</summary>
    public Dictionary<string, Task<ProbeProblem?>> Answers { get; } = [];

    public ConcurrentQueue<string> Probed { get; } = [];

    public string Kinds() => string.Join(' ', Finder.Find().Select(finding => finding.Kind));

    public void Pass(double seconds) => Time.Advance(TimeSpan.FromSeconds(seconds));

    public async Task<ProbeProblem?> ProbeAsync(
        StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        Probed.Enqueue(store.Id);
        return Answers.TryGetValue(store.Id, out var answer) ? await answer.WaitAsync(cancellationToken) : null;
    }

    public ValueTask DisposeAsync()
    {
        Node.Proxy.Dispose();
        return Node.Routing.DisposeAsync();
    }

    private static StaticStoreOptions StoreOf(int number) =>
        new() { Id = $"store-{number}", Address = $"memory:store-{number}", Ports = { [StoreService.Imap] = 143 } };
}
