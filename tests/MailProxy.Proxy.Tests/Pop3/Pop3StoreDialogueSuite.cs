using System.Collections.Frozen;
using System.Net;
using MailProxy.Directory;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Pop3;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Wire;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Pop3;

/// <summary>Tests the store dialogue directly, because clients on the memory transport have no IP address to send.</summary>
public abstract class Pop3StoreDialogueSuite(RigTransport on)
{
    // Like Dovecot, the store offers XCLIENT in its greeting before STLS, and not in CAPA.
    [Theory]
    [InlineData("+OK Updated")]
    [InlineData("-ERR You are not from trusted IP")]
    public async Task Xclient_offered_by_the_greeting_follows_tls_and_its_refusal_does_not_end_the_login(string answer)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "+OK [XCLIENT] Dovecot ready.");
        await store.ExpectAsync("XCLIENT ADDR=192.0.2.7 PORT=4711 SESSION=1000000000000 TTL=5");
        await store.SendLineAsync(answer);
        await store.ExpectAsync("AUTH PLAIN *");
        await store.SendLineAsync("+OK Logged in.");
        Assert.Equal("Logged in.", (await welcome).Value?.Text);
    }

    [Fact]
    public async Task Xclient_offered_by_capa_must_be_accepted()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "+OK ready");
        await store.ExpectAsync("CAPA");
        await store.SendAsync("+OK\r\nUIDL\r\nXCLIENT ADDR PORT\r\n.\r\n");
        for (var version = 0; version < 4; version++)
        {
            await store.ExpectAsync("XCLIENT ADDR=*");
            await store.SendLineAsync("-ERR no");
        }

        Assert.Equal(ProxyFailure.StoreProtocolError, (await welcome).Failure);
    }

    [Fact]
    public async Task A_refused_value_is_left_out()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "+OK ready");
        await store.ExpectAsync("CAPA");
        await store.SendAsync("+OK\r\nXCLIENT\r\n.\r\n");
        await store.ExpectAsync("XCLIENT ADDR=192.0.2.7 PORT=*");
        await store.SendLineAsync("-ERR Invalid parameters");
        await store.ExpectAsync("XCLIENT ADDR=192.0.2.7 TTL=5");
        await store.SendLineAsync("+OK");
        await store.ExpectAsync("AUTH PLAIN *");
        await store.SendLineAsync("+OK in");
        Assert.True((await welcome).IsDone);
    }

    [Fact]
    public async Task After_a_refusal_in_a_pipelined_login_the_next_one_waits_for_the_reply()
    {
        await using var rig = new ProxyRig(on);
        var store = await PolicyStore.StartAsync(rig, 110);
        store.Replies["CAPA"] = "+OK\r\nPIPELINING\r\nXCLIENT\r\n.";
        store.Rule = line => line.Contains(" PORT=", StringComparison.Ordinal) ? "-ERR Invalid parameters" : null;
        var node = rig.Router.Stores.First();
        using var nothing = new Secret([]);
        var leg = new StoreLeg(node, "", StoreLoginMethod.External, null, nothing, null, 1, IPEndPoint.Parse("192.0.2.7:4711"), null, 5, "proxy");
        var pipelining = new Pop3Pipelining();

        Assert.NotNull(await OpenAsync());
        Assert.Null(await OpenAsync());

        async Task<FailureReport?> OpenAsync()
        {
            await using var connection = await rig.Transport.ConnectAsync(store.EndPoint!);
            var wire = new ProtocolConnection(connection);
            await Pop3StoreDialogue.ReadAsync(wire, CancellationToken.None);
            var opening = new Pop3Opening(pipelining, isGreetingOffer: false);
            await opening.AskForOffersAsync(wire, mayPipeline: true, CancellationToken.None);
            var failure = await opening.IdentifyAsync(wire, leg, CancellationToken.None);
            await wire.FlushAsync(CancellationToken.None);
            return failure ?? await opening.ReadRepliesAsync(wire, CancellationToken.None);
        }
    }

    [Fact]
    public async Task A_store_without_xclient_is_not_sent_the_client()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "+OK [host] ready");
        await store.ExpectAsync("CAPA");
        await store.SendAsync("+OK\r\nUIDL\r\n.\r\n");
        await store.ExpectAsync("AUTH PLAIN *");
        await store.SendLineAsync("+OK in");
        Assert.True((await welcome).IsDone);
    }

    // Runs the dialogue until STLS has finished.
    private static async Task<(Task<Outcome<StoreWelcome>> Welcome, DialogueClient Store)> StartAsync(ProxyRig rig, string greeting)
    {
        var listener = await rig.StoreAsync("store-1", 110);
        var wire = new ProtocolConnection(await rig.Transport.ConnectAsync(listener.EndPoint, CancellationToken.None));
        var node = new StoreNode(
            "store-1", "store-1.example.org", FrozenDictionary<StoreService, int>.Empty, StoreTlsMode.StartTls, "master", StoreState.Online);
        var leg = new StoreLeg(
            node, "alice@example.org", StoreLoginMethod.Master, new MasterAccount("proxy", new Secret("master"u8.ToArray())), new Secret([]), rig.ClientTls,
            1, new IPEndPoint(IPAddress.Parse("192.0.2.7"), 4711), null, 5, "mail.example.org");
        var welcome = new Pop3StoreDialogue(tellClientAddress: true).LogInAsync(wire, leg, CancellationToken.None).AsTask();
        var store = await listener.AcceptOneAsync();
        await store.SendLineAsync(greeting);
        await store.ExpectAsync("STLS");
        await store.SendLineAsync("+OK Begin TLS negotiation now.");
        Assert.Equal(TlsOutcome.Done, await store.Connection.Features.Get<ITlsFeature>()!.BecomeServerAsync(rig.StoreTls(), CancellationToken.None));
        return (welcome, store);
    }
}
