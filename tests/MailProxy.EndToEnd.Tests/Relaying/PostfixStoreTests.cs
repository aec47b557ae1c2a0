using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>A Postfix with rules of its own is the store, as at a hosting panel.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PostfixStoreTests
{
    [Fact]
    public async Task The_stores_aliases_and_sender_checks_apply_behind_the_proxy()
    {
        ForeignProgram.Require("swaks");
        PostfixServer.Require();
        using var folder = new TempDirectory();
        await using var store = await PostfixServer.StartAsync(folder, "panel", new TestAuthority(), new()
        {
            Mailboxes = ["alice@example.org"],
            Aliases = [("carol@example.org", "alice@example.org")],
            SenderChecks = [("example.net", "OK"), ("spam@example.net", "REJECT")],
        });
        var stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { smtp = store.Port }, Tls = "none" } };
        await using var node = await RelayingNode.StartAsync(
            folder, stores: 0, configuration => configuration["Routing"]!["Stores"] = JsonSerializer.SerializeToNode(stores));

        (await node.SendAsync(Messages.Make("by-alias"), "me@example.net", "carol@example.org")).Expect(0);
        await store.SeeInLogAsync("orig_to=<carol@example.org>", "status=sent");

        // swaks marks a refusal with "<**".
        var blocked = await node.SendAsync(Messages.Make("blocked"), "spam@example.net", "alice@example.org");
        Assert.Contains("<** 5", blocked.Output, StringComparison.Ordinal);
        await store.SeeInLogAsync("554 5.7.1 <spam@example.net>");

        var deferred = await node.SendAsync(Messages.Make("deferred"), "me@unknown.invalid", "alice@example.org");
        Assert.Contains("<** 4", deferred.Output, StringComparison.Ordinal);
        await store.SeeInLogAsync("450 4.1.8 <me@unknown.invalid>");
        Assert.Contains("by-alias", Assert.Single(store.MailOf("alice@example.org")), StringComparison.Ordinal);
    }
}
