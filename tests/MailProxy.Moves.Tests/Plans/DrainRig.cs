using System.Collections.Concurrent;
using MailProxy.Benchmarks.Scale;
using MailProxy.Moves.Pins;
using MailProxy.Routing.Tests;

namespace MailProxy.Moves.Tests.Plans;

/// <summary>Two proxies and four simulated stores, s1 to s4. Each store has a quarter of the slots.</summary>
internal sealed class DrainRig(RunningCluster consul) : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _lines = new();

    public RunningCluster Consul => consul;

    public SimulatedCluster Cluster { get; } = new(consul.Options) { Settle = TimeSpan.Zero };

    public string Output => string.Join('\n', _lines);

    public static async Task<DrainRig> StartAsync(int slotsOfEach = 1)
    {
        var rig = new DrainRig(await RunningCluster.StartAsync());
        var ranges = new List<string>();
        for (var number = 0; number < 4; number++)
        {
            await rig.Consul.Consul.Agent.RegisterServiceAsync(
                new() { Id = $"s{number + 1}", Name = "mail-store", Address = "127.0.0.1", Meta = new Dictionary<string, string> { ["imap"] = "1", ["doveadm"] = "2" } },
                default);
            ranges.Add($$"""{"from":{{number * slotsOfEach}},"to":{{((number + 1) * slotsOfEach) - 1}},"store":"s{{number + 1}}"}""");
        }

        await rig.Consul.PutAsync("mailproxy/slots", $$"""{"count":{{4 * slotsOfEach}},"ranges":[{{string.Join(',', ranges)}}]}""");
        await rig.Cluster.AddProxiesAsync(2, rig.Consul.Options);
        return rig;
    }

    public void AddHomes(string store, int count)
    {
        foreach (var user in Enumerable.Range(0, count).Select(number => $"{store}-{number}@example.org"))
        {
            Cluster.Stores.Mail[user] = Cluster.Directory.Homes[user] = store;
        }
    }

    public Task<bool> DrainAsync(string store, string to, CancellationToken finish = default) => Cluster.DrainAsync(store, [to], _lines.Enqueue, finish);

    public async Task<IReadOnlyList<RetiringPin>> PruneAsync(bool writes = false, bool isDryRun = false)
    {
        await using var context = Cluster.OpenMoves();
        return await new PinPrune(context, writes, isDryRun, _lines.Enqueue).RunAsync(default);
    }

    public async Task<List<string>> PinsAsync() =>
        [.. (await consul.Consul.Kv.KeysAsync("mailproxy/users/", default, default)).Value.Select(key => key["mailproxy/users/".Length..])];

    /// <summary>True if every proxy sends every user to the store that has the mail.</summary>
    public bool RoutesAreRight() => Cluster.Proxies.Values.All(proxy => Cluster.Stores.Mail.All(
        user => proxy.Router.Route(user.Key, Cluster.Directory.Homes.GetValueOrDefault(user.Key)).StoreId == user.Value));

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        await consul.DisposeAsync();
    }
}
