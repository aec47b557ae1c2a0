using MailProxy.Routing.Catalog;
using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests.Catalog;

public sealed class StaticRoutingTests
{
    private static readonly RoutingOptions Two = new()
    {
        Mode = RoutingMode.Static,
        Stores =
        [
            new StaticStoreOptions { Id = "store-1", Address = "10.0.0.1", Ports = { [StoreService.Imap] = 143 } },
            new StaticStoreOptions { Id = "store-2", Address = "10.0.0.2", Ports = { [StoreService.Imaps] = 993 }, Tls = StoreTlsMode.Implicit,
                Login = "master", Proxy = StoreProxyHeader.V2 },
        ],
    };

    [Fact]
    public async Task The_first_user_without_a_home_is_logged_if_there_are_several_stores()
    {
        await using var routing = new StaticRouting(new() { Mode = RoutingMode.Static, Stores = [Two.Stores[0]] });
        var logger = new RecordingLogger();
        routing.WarnOfHomeless(logger);

        routing.Route("alone@example.org", null);
        routing.Use(Two);
        routing.Route("alice@example.org", "store-1");
        routing.Route("bob@example.org", null);
        routing.Route("carol@example.org", null);

        Assert.StartsWith("bob@example.org has no home, and so goes to store-1", Assert.Single(logger.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("alice@example.org", "c", "c")]
    [InlineData("alice@example.org", null, "a")]
    [InlineData("alice@xn--mnchen-3ya.example", null, "a")]
    [InlineData("alice@sub.example.org", null, "b")]
    [InlineData("alice", null, "b")]
    public async Task A_home_comes_before_the_domain_and_that_before_the_named_default(string user, string? home, string store)
    {
        await using var routing = new StaticRouting(new()
        {
            Mode = RoutingMode.Static,
            DefaultStore = "b",
            Stores = [Store("a", "Example.ORG", "münchen.example"), Store("b"), Store("c")],
        });

        Assert.Equal(store, routing.Router.Route(user, home).StoreId);
    }

    [Fact]
    public void A_domain_at_two_stores_and_an_unknown_default_are_errors()
    {
        var options = new RoutingOptions
        {
            Mode = RoutingMode.Static,
            DefaultStore = "z",
            Stores = [Store("a", "münchen.example"), Store("b", "xn--mnchen-3ya.example")],
        };

        Assert.Collection(
            options.Validate("Routing"),
            error => Assert.Contains("has no store 'z'", error, StringComparison.Ordinal),
            error => Assert.Contains("is named twice", error, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, RouteOutcome.Routed, "store-1", RouteReason.Static)]
    [InlineData("store-2", RouteOutcome.Routed, "store-2", RouteReason.DirectoryHome)]
    [InlineData("store-3", RouteOutcome.NoRoute, "store-3", RouteReason.DirectoryHome)]
    public async Task The_directory_decides_and_the_first_store_takes_the_rest(string? home, RouteOutcome outcome, string store, RouteReason reason)
    {
        await using var routing = new StaticRouting(Two);
        var decision = routing.Router.Route("alice@example.org", home);
        Assert.Equal((outcome, store, reason), (decision.Outcome, decision.StoreId, decision.Reason));
        Assert.Equal(outcome == RouteOutcome.Routed, decision.Store is not null);
    }

    [Fact]
    public async Task It_is_ready_from_the_start()
    {
        await using var routing = new StaticRouting(Two);
        routing.Start();
        await routing.ReadyAsync(CancellationToken.None);
        Assert.Null(routing.Router.Unreadiness);
        Assert.Equal("2 stores from the configuration", routing.Detail);
        Assert.Equal("master", routing.Stores.Single(node => node.Id == "store-2").Login);
        Assert.Equal([StoreProxyHeader.None, StoreProxyHeader.V2], routing.Stores.Select(node => node.ProxyHeader));
    }

    [Fact]
    public async Task Without_a_store_only_a_directory_that_names_servers_makes_sense()
    {
        var none = new RoutingOptions { Mode = RoutingMode.Static };
        Assert.Single(none.Validate("Routing"));
        Assert.Empty(none.Validate("Routing", directoryNamesServers: true));
        await using var routing = new StaticRouting(none);
        Assert.Null(routing.Unreadiness);
        Assert.Empty(routing.Stores);
        Assert.Equal(
            (RouteOutcome.NoRoute, (string?)null), (routing.Route("alice@example.org", null).Outcome, routing.Route("alice@example.org", null).StoreId));
        Assert.Equal(
            (RouteOutcome.NoRoute, "10.0.0.1:143"),
            (routing.Route("alice@example.org", "10.0.0.1:143").Outcome, routing.Route("alice@example.org", "10.0.0.1:143").StoreId));
    }

    [Fact]
    public void Every_mistake_is_reported_at_once()
    {
        var options = new RoutingOptions
        {
            Mode = RoutingMode.Static,
            Stores =
            [
                new StaticStoreOptions { Id = "a b", Address = "not a host", Ports = { [StoreService.Imap] = 0 } },
                new StaticStoreOptions { Id = "x", Address = "10.0.0.1" },
                new StaticStoreOptions { Id = "x", Address = "10.0.0.1", Ports = { [StoreService.Pop3] = 110 } },
            ],
        };
        var errors = options.Validate("Routing").ToList();
        Assert.Equal(5, errors.Count);
        Assert.Contains(errors, error => error.StartsWith("Routing:Stores:0:Id:", StringComparison.Ordinal));
        Assert.Contains(errors, error => error.StartsWith("Routing:Stores:1:Ports:", StringComparison.Ordinal));
        Assert.Contains(errors, error => error.Contains("named twice", StringComparison.Ordinal));
        Assert.Single(new RoutingOptions { Mode = RoutingMode.Static }.Validate("Routing"));
        Assert.Single(new RoutingOptions { Stores = Two.Stores }.Validate("Routing"));
        Assert.Empty(Two.Validate("Routing"));
    }

    private static StaticStoreOptions Store(string id, params string[] domains) =>
        new() { Id = id, Address = "10.0.0.1", Ports = { [StoreService.Imap] = 143 }, Domains = [.. domains] };
}
