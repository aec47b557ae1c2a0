using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class DomainChangeTests
{
    [Fact]
    public async Task A_domains_key_concerns_only_its_users_in_both_forms()
    {
        var rig = new FeedRig();
        await rig.PinsAsync();
        await rig.SlotsAsync(null);
        await rig.CatalogAsync(FeedRig.Store("s1"));
        RouteChange? change = null;
        rig.Router.Changed += one => change = one;

        await rig.DomainsAsync(FeedRig.Pair("mp/domains/münchen.example", "s1"));

        string[] users = ["a@münchen.example", "a@xn--mnchen-3ya.example", "a@example.org", "a@sub.münchen.example", "a"];
        Assert.Equal(users[..2], users.Where(change!.Concerns));
    }
}
