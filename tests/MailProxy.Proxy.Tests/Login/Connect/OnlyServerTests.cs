using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>Logins of users who must stay on one particular server of their store.</summary>
public sealed class OnlyServerTests
{
    [Fact]
    public async Task A_login_waits_when_the_server_dies_during_it()
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var (store, client) = await LogInAsync(rig);
        var dying = await store.AcceptOneAsync();
        await dying.SendAsync("* OK ready\r\n");
        await dying.DisposeAsync();
        var accepted = store.AcceptImapLoginAsync();
        await rig.AdvanceUntilAsync(accepted, TimeSpan.FromSeconds(10));
        await client.ExpectAsync("a OK *");

        // Close the server's side first, so that the proxy does not wait for it.
        await (await accepted).DisposeAsync();
    }

    [Fact]
    public async Task A_login_goes_on_after_a_server_that_does_not_greet()
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        rig.Limits.StoreGreeting = rig.Limits.StoreConnect = rig.Limits.Hold = TimeSpan.FromSeconds(50);
        var (store, client) = await LogInAsync(rig);
        await store.AcceptOneAsync();

        // The proxy must try again before Limits:StoreGreeting (50 s) has passed.
        var accepted = store.AcceptImapLoginAsync();
        await rig.AdvanceUntilAsync(accepted, TimeSpan.FromSeconds(45));
        await client.ExpectAsync("a OK *");

        // Close the server's side first, so that the proxy does not wait for it.
        await (await accepted).DisposeAsync();
    }

    private static async Task<(ScriptedStore Store, DialogueClient Client)> LogInAsync(ProxyRig rig)
    {
        rig.Router.AddStore("store-1");
        rig.Router.KeepOnFirstServer("store-1");
        var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("\\* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        return (store, client);
    }
}
