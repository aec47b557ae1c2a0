using System.Text;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Rules;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Routing.Tests.Feed;

/// <summary>
/// The feeds that load routes from Consul. A scripted server answers reads of single keys. Tests pass the results of list queries in directly.
/// </summary>
internal sealed class FeedRig
{
    public FeedRig(bool isProxy = false)
    {
        Router = new Router("mp", () => TimeSpan.Zero, () => [], Log);
        var consul = new ConsulClient(new ConsulOptions { Address = "consul.test:8500" }, new SingleKeyHandler(() => SingleKey), Time);
        var context = new FeedContext(consul, "mp", Router, new WatchOptions(), Time, new Random(1), Log) { IsProxy = () => isProxy };
        Feeds = RoutingFeeds.Create("mail-store", context);
        foreach (var feed in Feeds.OfType<IWatchSource<IReadOnlyList<KvPair>>>())
        {
            // All feeds except the one for pins (per-user routes) start as loaded and empty.
            if (feed != Pins)
            {
                feed.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([], 1), CancellationToken.None).AsTask().GetAwaiter().GetResult();
            }
        }
    }

    /// <summary>The answer to each read of a single key.</summary>
    public (int Status, string Body) SingleKey { get; set; } = (404, "");

    public FakeTimeProvider Time { get; } = new();

    public RecordingLogger Log { get; } = new();

    public Router Router { get; }

    public IReadOnlyList<IFeed> Feeds { get; }

    public KvMapFeed<MailProxy.Routing.Rules.Pin> Pins => (KvMapFeed<MailProxy.Routing.Rules.Pin>)Feeds[0];

    public SlotFeed Slots => Feeds.OfType<SlotFeed>().Single();

    public CatalogFeed Catalog => Feeds.OfType<CatalogFeed>().Single();

    public static KvPair Pair(string key, string value, ulong index = 5) => new() { Key = key, Value = Encoding.UTF8.GetBytes(value), ModifyIndex = index };

    public static ServiceHealth Store(string id, string status = "passing", string address = "127.0.0.1", params (string Key, string Value)[] meta) => new()
    {
        Node = new NodeInfo { Node = "n", Address = "10.0.0.9" },
        Service = new AgentService
        {
            Id = id,
            Service = "mail-store",
            Address = address,
            Meta = meta.Length == 0 ? new Dictionary<string, string> { ["imap"] = "143" } : meta.ToDictionary(m => m.Key, m => m.Value)
        },
        Checks = [new HealthCheck { CheckId = "service:" + id, Status = status, Output = "said\nso", ServiceId = id }],
    };

    /// <summary>Returns the store's entry on the given Consul node, with a weight.</summary>
    public static ServiceHealth On(string node, ServiceHealth store, int weight = 1) =>
        store with { Node = store.Node with { Node = node }, Service = store.Service with { Weights = new ServiceWeights { Passing = weight } } };

    public ValueTask<WatchVerdict> PinsAsync(params KvPair[] pairs) =>
        Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>(pairs, 5), CancellationToken.None);

    public ValueTask<WatchVerdict> DomainsAsync(params KvPair[] pairs) => FolderAsync(1, pairs);

    public ValueTask<WatchVerdict> StatesAsync(params KvPair[] pairs) => FolderAsync(2, pairs);

    public ValueTask<WatchVerdict> SlotsAsync(KvPair? pair) => Slots.TakeAsync(new ConsulAnswer<KvPair?>(pair, 5), CancellationToken.None);

    private ValueTask<WatchVerdict> FolderAsync(int feed, KvPair[] pairs) =>
        ((IWatchSource<IReadOnlyList<KvPair>>)Feeds[feed]).TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>(pairs, 5), CancellationToken.None);

    public ValueTask<WatchVerdict> CatalogAsync(params ServiceHealth[] stores) =>
        Catalog.TakeAsync(new ConsulAnswer<IReadOnlyList<ServiceHealth>>(stores, 5), CancellationToken.None);
}
