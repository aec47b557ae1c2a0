using System.Collections.Frozen;
using System.Text;
using MailProxy.Directory;
using MailProxy.Protocols;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Imap;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Wire;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Imap;

/// <summary>Logins at a store that has neither LITERAL+ nor AUTH=PLAIN, such as Courier.</summary>
public sealed class ImapLiteralLoginTests
{
    public static TheoryData<string, string, string[]> Logins => new()
    {
        { "alice", "grüße", ["L LOGIN \"alice\" {7}", "grüße"] },
        { "jörg", "se\"cret", ["L LOGIN {5}", "jörg \"se\\\"cret\""] },
        { "jörg", "grüße {1}", ["L LOGIN {5}", "jörg {11}", "grüße {1}"] },
        { "alice", new string('x', 1_025), ["L LOGIN \"alice\" {1025}", new string('x', 1_025)] },
    };

    [Theory]
    [MemberData(nameof(Logins))]
    public async Task Each_literal_is_sent_when_the_store_asks_for_it(string user, string password, string[] lines)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var (welcome, store) = await BeginAsync(rig, user, password, "LITERAL-");
        for (var i = 0; i < lines.Length; i++)
        {
            var read = await store.Connection.Transport.Input.ReadAtLeastAsync(Encoding.UTF8.GetByteCount(lines[i]) + 2);
            Assert.Equal(lines[i] + "\r\n", Encoding.UTF8.GetString(read.Buffer));
            store.Connection.Transport.Input.AdvanceTo(read.Buffer.End);
            await store.SendLineAsync(i < lines.Length - 1 ? "* OK a moment\r\n+ OK" : "L OK [CAPABILITY IMAP4rev1] in");
        }

        Assert.True((await welcome).IsDone);
    }

    [Fact]
    public async Task A_store_may_refuse_in_place_of_asking()
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var (welcome, store) = await BeginAsync(rig, "alice", "grüße", "IDLE");
        await store.ExpectAsync("L LOGIN \"alice\" {7}");
        await store.SendLineAsync("L NO not here");
        Assert.Equal(ProxyFailure.StoreRefusedUnexplained, (await welcome).Failure);
    }

    [Theory]
    [InlineData("grüße", "LOGINDISABLED")]
    [InlineData("a\0b", "IDLE")]
    public async Task Nothing_is_sent_if_LOGIN_is_disabled_or_cannot_carry_the_password(string password, string capability)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var (welcome, store) = await BeginAsync(rig, "alice", password, capability);
        Assert.Equal(ProxyFailure.StoreRefusedLogin, (await welcome).Failure);
        Assert.False(store.Connection.Transport.Input.TryRead(out _));
    }

    private static async Task<(Task<Outcome<StoreWelcome>> Welcome, DialogueClient Store)> BeginAsync(
        ProxyRig rig, string user, string password, string capability)
    {
        var listener = await rig.StoreAsync("store-1", 143);
        var wire = new ProtocolConnection(await rig.Transport.ConnectAsync(listener.EndPoint, CancellationToken.None));
        var node = new StoreNode("store-1", "store-1.example.org", FrozenDictionary<StoreService, int>.Empty, StoreTlsMode.None, null, StoreState.Online);
        var leg = new StoreLeg(node, user, StoreLoginMethod.Password, null, new Secret(Encoding.UTF8.GetBytes(password)), null, 1, null, null, 5, "proxy");
        var welcome = new ImapStoreDialogue(false).LogInAsync(wire, leg, CancellationToken.None).AsTask();
        var store = await listener.AcceptOneAsync();
        await store.SendLineAsync($"* OK [CAPABILITY IMAP4rev1 {capability}] store");
        return (welcome, store);
    }
}
