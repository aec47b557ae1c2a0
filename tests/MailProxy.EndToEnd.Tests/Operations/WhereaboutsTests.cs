using MailProxy.Routing.Rules;
using MailProxy.Store.Hosting.Commands;
using MailProxy.Store.Http;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Who has moved away since a backup that is restored at store-1.</summary>
public sealed class WhereaboutsTests
{
    private const string Alice = "alice@example.org";
    private const string Served = "served";
    private const string Doubted = "served with a warning";

    [Theory]
    [InlineData(RouteReason.Pin, "store-2", "arrived", "store-1", "store-2 by m-1")]
    [InlineData(RouteReason.Pin, "store-2", "unknown", "store-1", "store-2 by restored")]
    [InlineData(RouteReason.Pin, "store-2", "silent", "store-1", "store-2 by restored")]
    [InlineData(RouteReason.Pin, "store-2", "silent", null, "store-2 by restored")]
    [InlineData(RouteReason.Pin, "store-9", "unknown", "store-1", "store-9 by restored")]
    [InlineData(RouteReason.Pin, "store-9", "unknown", null, Doubted)]
    [InlineData(RouteReason.Pin, "store-2", "left", "store-1", Doubted)]
    [InlineData(RouteReason.Pin, "store-2", "arrived", "store-2", Served)]
    [InlineData(RouteReason.Pin, "store-1", "left", "store-1", Served)]
    [InlineData(RouteReason.Pin, "store-1", "arrived", "store-1", Doubted)]
    [InlineData(RouteReason.Slot, "store-2", "arrived", "store-1", "store-2 by m-1")]
    [InlineData(RouteReason.Slot, "store-2", "unknown", "store-1", Served)]
    [InlineData(RouteReason.Slot, "store-2", "left", "store-1", Served)]
    [InlineData(RouteReason.Domain, "store-2", "silent", "store-1", Doubted)]
    [InlineData(RouteReason.Domain, "store-1", "silent", "store-1", Served)]
    [InlineData(RouteReason.None, null, "arrived", "store-1", "store-2 by m-1")]
    [InlineData(RouteReason.None, null, "unknown", "store-1", Served)]
    public void Only_a_pin_or_an_arrival_proves_a_move(RouteReason rule, string? routed, string atSecond, string? origin, string expected)
    {
        Dictionary<string, MovedUser>? moved = atSecond switch
        {
            "silent" => null,
            "unknown" => [],
            _ => new() { [Alice] = new(Alice, "m-1", HasLeft: atSecond == "left") },
        };
        var route = routed is null ? null : new RuleLook(rule, "", "", Decides: true) { Store = routed };
        var whereabouts = new Whereabouts("store-1", _ => route, [new(new("store-2", "store-2.test", 143, null, 24), IsOnline: true, moved)]);

        var departure = whereabouts.Judge(Alice, origin);

        var isDoubted = whereabouts.Doubts?.Contains(Alice, StringComparison.Ordinal) == true;
        Assert.Equal(expected, departure is not null ? $"{departure.To.Store} by {departure.Move}" : isDoubted ? Doubted : Served);
    }
}
