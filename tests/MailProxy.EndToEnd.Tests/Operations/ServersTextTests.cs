using MailProxy.Operations.Admin;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Stores;
using MailProxy.Routing.Failover.Coordination;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class ServersTextTests
{
    [Fact]
    public void A_dead_address_is_named_with_the_proxies_that_cannot_reach_it()
    {
        var listing = new ServerListing("shared", IsSpreadFree: false, Epoch: 7, [new("mail-1", "192.0.2.1", 1, "up", null, "", 4096)], [], []);
        var lines = SharedStore.Of(listing, [Answer("proxy-1", "shared"), Answer("proxy-2", "shared"), Answer("proxy-3", "other")]).ToText().Split('\n');
        Assert.Equal("proxy-1, proxy-2 cannot connect to 192.0.2.1:143: Connection refused", lines[^1]);
        Assert.StartsWith("mail-1 ", lines[^2], StringComparison.Ordinal);
    }

    private static NodeAnswer<AdminNode> Answer(string proxy, string store) => new(
        null!,
        new AdminNode(proxy, "", "serving", IsReady: true, [], 0, 0, new Dictionary<string, int>(), null)
        {
            Down = [new(store, "imap", "192.0.2.1:143", DateTimeOffset.UnixEpoch, "Connection refused")],
        },
        null);
}
