using MailProxy.Moves.Ledger;
using MailProxy.Routing;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;
using RecordingLogger = MailProxy.Routing.Tests.RecordingLogger;

namespace MailProxy.Moves.Tests.Plans;

/// <summary>A proxy that watches the pins in parts, here from 100 on.</summary>
public sealed class PartedPinsTests(ConsulTargets targets) : IClassFixture<ConsulTargets>, IAsyncDisposable
{
    private readonly string _prefix = ConsulTargets.NewPrefix().TrimEnd('/');
    private readonly RecordingLogger _log = new();
    private readonly Dictionary<string, string> _pins = Enumerable.Range(0, 300).ToDictionary(number => $"customer{number:000}@example.org", _ => "store-1");
    private RetryingConsul _consul = null!;
    private RoutingService _proxy = null!;

    public static TheoryData<ConsulTarget> Targets => ConsulTargets.Restartable;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await (_proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
        _consul?.Dispose();
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task The_proxy_follows_any_changes_as_if_it_read_all_keys(ConsulTarget target)
    {
        await StartAsync(target);
        var random = new Random(1);
        string[] names =
        [
            "customer007@example.org", "Customer007@example.org", "cUstomer007@example.org", "customer", "customer1", "customer1.x@example.org",
            "zoe@example.org", "ülrich@example.org", "customerü@example.org", "customer %@example.org", "customer/x@example.org", " zoe@example.org",
        ];
        for (var round = 0; round < 6; round++)
        {
            foreach (var name in random.GetItems(names, 8))
            {
                await WriteAsync(name, random.GetItems([null, "store-1", "store-2", "{"], 1)[0]);
                await _consul.AnnouncePinAsync(name, Stop);
            }

            var pairs = await _consul.ListAsync(_consul.Keys.Pins, Stop);
            var whole = new FeedRig();
            await whole.PinsAsync([.. pairs.Select(pair => pair with { Key = $"mp/users/{pair.Key[_consul.Keys.Pins.Length..]}" })]);
            await Eventually.TrueAsync(() => TextOf(_proxy.View) == TextOf(whole.Router.View), () => TextOf(_proxy.View));
        }

        Assert.Null(await _consul.GetAsync(_consul.Keys.Rewound, Stop));
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_command_that_waits_for_its_pins_goes_on_only_when_the_proxy_has_them_all(ConsulTarget target)
    {
        await StartAsync(target);
        var index = await new PinLedger(_consul).PlanAsync([new("zoe@example.org", "store-1", "store-2")], Stop);
        await WriteAsync("customer007@example.org", "store-2");
        await Eventually.TrueAsync(async () => ServingProxies.Deaf(await new ServingProxies(_consul).ListAsync(Stop), index).Count == 0);

        await new ServingProxies(_consul).AwaitAsync(index, 0, TimeSpan.FromMinutes(1), Stop);

        Assert.Equal("store-2", _proxy.View.Pins["zoe@example.org"].Moving);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_key_that_begins_like_no_other_is_found_without_a_command(ConsulTarget target)
    {
        await StartAsync(target, readGapsEvery: TimeSpan.FromSeconds(1));

        await WriteAsync("ülrich@example.org", "store-2");
        await WriteAsync("customer007@example.org", "store-2");

        await Eventually.TrueAsync(() => _proxy.Pins.IsPlain("ülrich@example.org", "store-2"));
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task Pins_stay_in_use_when_all_vanish_at_once(ConsulTarget target)
    {
        await StartAsync(target);

        await _consul.Client.Kv.DeleteTreeAsync(_consul.Keys.Pins, Stop);

        await _log.WaitForWarningAsync("Consul returned nothing instead of 300 entries");
        Assert.Equal(300, _proxy.Pins.Count);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task Few_pins_are_read_whole_again(ConsulTarget target)
    {
        await StartAsync(target);

        await ApplyAsync(_pins.Keys.Skip(10).Select(name => new TxnKvOperation { Verb = "delete", Key = _consul.Keys.Pin(name) }));

        await Eventually.TrueAsync(async () => await ReportAsync() is { Heard: null });
        Assert.Equal(10, _proxy.Pins.Count);
    }

    [Fact, Trait(Tier.Name, Tier.Servers)]
    public async Task A_restored_consul_is_noticed()
    {
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs Consul: run tests/install");
        await StartAsync(ConsulTarget.Started);
        using var saved = await targets.SendRawAsync(ConsulTarget.Started, HttpMethod.Get, "/v1/snapshot");
        await WriteAsync("customer007@example.org", "store-2");
        var index = (await _consul.GetAsync(_consul.Keys.Pin("customer007@example.org"), Stop))!.ModifyIndex;
        await Eventually.TrueAsync(async () => Encoding.ASCII.GetString((await _consul.GetAsync(_consul.Keys.Newest("pins"), Stop))?.Value ?? []) == $"{index}");

        using var snapshot = new ByteArrayContent(await saved.Content.ReadAsByteArrayAsync(Stop));
        using var restored = await targets.SendRawAsync(ConsulTarget.Started, HttpMethod.Put, "/v1/snapshot", snapshot);

        await _log.WaitForWarningAsync("Was Consul restored?");
        await Eventually.TrueAsync(() => _proxy.View.Pins["customer007@example.org"].Store == "store-1");
    }

    private static string TextOf(RoutingView view) =>
        string.Join(' ', view.Pins.Select(pin => $"{pin.Key}={pin.Value.Store}").Concat(view.UnreadablePins.Keys).Order(StringComparer.Ordinal));

    private async Task StartAsync(ConsulTarget target, TimeSpan? readGapsEvery = null)
    {
        var given = targets.Options(target);
        var options = new Routing.Consul.ConsulOptions { Address = given.Address, Token = given.Token, Prefix = _prefix }.WithMoreConnections(64);
        _consul = new(options, TimeProvider.System) { PinCount = () => ProxyPins.Announced };
        _proxy = new(options, new ConsulClient(options, null, TimeProvider.System), _log, TimeProvider.System, Random.Shared, new()
        {
            PartsAbove = 100,
            Wait = TimeSpan.FromSeconds(5),
            ReadGapsEvery = readGapsEvery ?? TimeSpan.FromHours(1),
        });
        await ApplyAsync(_pins.Select(pin => Set(pin.Key, pin.Value)));
        _proxy.TakePart(new("proxy-1", "1"), new ScriptedPresence());
        _proxy.Start();
        await Eventually.TrueAsync(async () => await ReportAsync() is { Heard: not null });
        Assert.Equal(300, _proxy.Pins.Count);
    }

    private async Task<ProxyDocument?> ReportAsync() => (await new ServingProxies(_consul).ListAsync(Stop)).GetValueOrDefault("proxy-1");

    private TxnKvOperation Set(string name, string value) => new() { Verb = "set", Key = _consul.Keys.Pins + name, Value = Encoding.UTF8.GetBytes(value) };

    private Task WriteAsync(string name, string? value) =>
        ApplyAsync([value is null ? new() { Verb = "delete", Key = _consul.Keys.Pins + name } : Set(name, value)]);

    private async Task ApplyAsync(IEnumerable<TxnKvOperation> operations)
    {
        foreach (var some in operations.Chunk(IConsulTxn.MaxOperations))
        {
            Assert.Null((await _consul.Client.Txn.ApplyAsync(some, Stop)).Errors);
        }
    }
}
