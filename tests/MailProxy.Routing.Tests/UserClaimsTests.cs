using MailProxy.Routing.Catalog;
using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests;

public sealed class UserClaimsTests
{
    private const string Alice = "alice@example.org";

    private readonly WatchedRouter _router = new();

    [Fact]
    public void The_user_is_counted_before_the_route_is_read_again()
    {
        var claims = new UserClaims(_router);
        var route = _router.Route(Alice, "store-1");
        var counted = new List<bool>();
        _router.Asked = () => counted.Add(claims.IsActive(Alice));

        Assert.True(claims.Take(Alice, "store-1", route, out _));
        Assert.Equal([true], counted);
    }

    [Fact]
    public void A_claim_on_a_user_who_has_moved_is_refused_and_counts_until_it_ends()
    {
        var claims = new UserClaims(_router);

        Assert.False(claims.Take(Alice, "store-2", _router.Route(Alice, "store-1"), out var claim));
        Assert.True(claims.IsActive(Alice));
        claims.End(claim);
        Assert.False(claims.IsActive(Alice));
    }

    [Fact]
    public void The_user_leaves_with_the_last_claim()
    {
        var claims = new UserClaims(_router);
        var left = new List<string>();
        claims.Ended += left.Add;
        claims.Take(Alice, "store-1", _router.Route(Alice, "store-1"), out var first);
        claims.Take(Alice, "store-1", _router.Route(Alice, "store-1"), out var second);

        claims.End(first);
        claims.End(default);
        Assert.Empty(left);
        claims.EndLater(second, TimeProvider.System);
        Assert.Equal([Alice], left);
    }

    private sealed class WatchedRouter : IRouter
    {
        private readonly IRouter _routes = new StaticRouting(new RoutingOptions
        {
            Mode = RoutingMode.Static,
            Stores = [new() { Id = "store-1", Address = "127.0.0.1" }, new() { Id = "store-2", Address = "127.0.0.2" }],
        }).Router;

        public event Action<RouteChange>? Changed
        {
            add => _routes.Changed += value;
            remove => _routes.Changed -= value;
        }

        public Action? Asked { get; set; }

        public IReadOnlyCollection<StoreNode> Stores => _routes.Stores;

        public string? Unreadiness => null;

        public TimeSpan ViewAge => TimeSpan.Zero;

        public RouteDecision Route(string user, string? directoryHome)
        {
            Asked?.Invoke();
            return _routes.Route(user, directoryHome);
        }
    }
}
