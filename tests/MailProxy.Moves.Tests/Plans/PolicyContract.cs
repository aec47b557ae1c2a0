using MailProxy.Moves.Ledger;
using MailProxy.Moves.Tests.Steps;
using MailProxy.Routing;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Routing.Tests.Registration;

namespace MailProxy.Moves.Tests.Plans;

/// <summary>The ACL policies in docs/routing.md are sufficient for each role, on a Consul that denies everything else.</summary>
public sealed class PolicyContract(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static TheoryData<ConsulTarget> Targets => ConsulTargets.Restartable;

    private static CancellationToken None => CancellationToken.None;

    [Theory, MemberData(nameof(Targets))]
    public async Task The_documented_policies_suffice(ConsulTarget target)
    {
        using var log = new RecordingLogger();
        var policies = Documented();
        var store = new StoreRegistrationOptions
        {
            StoreId = "store-1",
            Address = "127.0.0.1",
            Ports = new Dictionary<StoreService, int> { [StoreService.Imap] = 143 },
            Login = "external"
        };
        await using var registration =
            new StoreRegistration(
                await targets.ClientAsync(target, policies["store"]), "mail-store", store, new ScriptedProbe(), log, TimeProvider.System, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None).WaitAsync(Patience);

        var ofStore = await targets.OptionsAsync(target, policies["store"]);
        using var identity = new IdentityKey(ofStore, "store-1", TimeProvider.System);
        Assert.True(await identity.TryWriteAsync("id", await identity.ReadAsync(None), None));
        await RouteAccess.RequireAsync(ofStore, TimeProvider.System, None);
        await using (var forRestore = new RoutingService(ofStore, Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance, TimeProvider.System))
        {
            forRestore.Start();
            await forRestore.ReadyAsync(None).WaitAsync(Patience);
        }

        var presence = new ScriptedPresence();
        await using var proxy =
            new RoutingService(
                new ConsulOptions(), await targets.ClientAsync(target, policies["proxy"]), log, TimeProvider.System, new Random(1), new WatchOptions());
        proxy.TakePart(new MoveParticipation("proxy-1", "1"), presence);
        proxy.Start();
        await proxy.ReadyAsync(None).WaitAsync(Patience);
        await using var listed = new ProxyRegistration(
            await targets.ClientAsync(target, policies["proxy"]),
            new ProxyRegistrationOptions { NodeId = "proxy-1", Address = "127.0.0.1", Readiness = new Uri("http://127.0.0.1:1/readyz") },
            log, TimeProvider.System, new Random(1));
        listed.Start();
        await listed.RegisteredAsync(None).WaitAsync(Patience);

        async Task<RetryingConsul> LedgerConsulAsync() => new(await targets.ClientAsync(target, policies["operator"]), "mailproxy", TimeProvider.System);
        using var ledger = new MoveLedger(await LedgerConsulAsync(), TimeSpan.Zero);
        await using (var move = await ledger.BeginAsync(MoveCluster.NewMove(), None))
        {
            await move.WriteAsync(move.Move with { Step = MoveStep.Confirming }, None);
            await MoveCluster.WaitForUnconfirmedAsync(move);
            await move.ForgetAsync(restore: true, None);
        }

        using var routes = new RouteLedgers(await LedgerConsulAsync());
        await routes.Pins.PlanAsync([new PlannedUser("bob@example.org", "store-1", "store-2")], None);
        await routes.Pins.DropAsync([.. await routes.Pins.ListAsync(None)], None);
        await routes.DrainStoreAsync("store-1", None);
        Assert.True(SlotTableParser.TryParse("""{"count":4,"ranges":[{"from":0,"to":3,"store":"store-1"}]}"""u8.ToArray(), out var slots, out _));
        await routes.Slots.WriteAsync(slots, (await routes.Slots.ReadAsync(None)).Index, None);
        using var admin = new ClusterAdmin(await targets.ClientAsync(target, policies["operator"]), "mailproxy", "mail-store");
        Assert.Equal("proxy-1", Assert.Single(await admin.Proxies.ListAsync(None)).Node);
        Assert.Equal("store-1", Assert.Single(await admin.StoresAsync(None)).Id);
        Assert.DoesNotContain(log.Warnings, warning => warning.Contains("denied", StringComparison.OrdinalIgnoreCase));
    }

    // Reads the policies from docs/routing.md. The comment at the top of each policy identifies its role.
    private static Dictionary<string, string> Documented() =>
        new[] { ("proxy", "# A proxy"), ("store", "# A reference store"), ("operator", "# An operator") }
            .ToDictionary(role => role.Item1, role => Testing.PageBlock.Read("routing.md")
                .Single(block => block.Text.StartsWith(role.Item2, StringComparison.Ordinal)).Text);
}
