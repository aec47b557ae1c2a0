using System.Collections.Frozen;
using System.Net;
using MailProxy.Directory;
using MailProxy.Proxy.Imap;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Pop3;
using MailProxy.Proxy.Sieve;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Wire;
using MailProxy.Routing.Catalog;
using MailProxy.Transport.Memory;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>What a store without TLS learns of the client.</summary>
public sealed class ClientIdentityAtStoreTests : IAsyncDisposable
{
    private const string Alice = "alice@example.org";
    private const string Postfix = "250-store\r\n250 XCLIENT NAME ADDR PROTO HELO REVERSE_NAME PORT LOGIN";
    private const string Dovecot = "250-store\r\n250 XCLIENT ADDR PORT PROTO HELO LOGIN SESSION TTL";

    private readonly ProxyRig _rig = new(RigTransport.Linux, reactors: 1);

    public ValueTask DisposeAsync() => _rig.DisposeAsync();

    [Theory]
    [InlineData(MailProtocol.Imap, 143, null, "I ID (\"x-originating-ip\" \"127.0.0.1\"")]
    [InlineData(MailProtocol.Pop3, 110, "+OK [XCLIENT] ready", "XCLIENT ADDR=127.0.0.1 ")]
    [InlineData(MailProtocol.Sieve, 4190, "\"XCLIENT\"\r\nOK", "XCLIENT ADDR=127.0.0.1 ")]
    public async Task A_login_begins_with_the_clients_address(MailProtocol protocol, int port, string? greeting, string command)
    {
        var store = await PolicyStore.StartAsync(_rig, port);
        store.Greeting = greeting ?? store.Greeting;

        await (await _rig.SendLoginAsync(protocol)).ExpectAsync("*OK*");

        Assert.StartsWith(command, store.Commands.First(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(143, null), InlineData(110, "+OK [XCLIENT] ready"), InlineData(4190, "\"XCLIENT\"\r\nOK"), InlineData(587, null)]
    public async Task A_store_that_is_not_on_loopback_learns_the_address_too(int port, string? greeting)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var store = await PolicyStore.StartAsync(rig, port);
        store.Greeting = greeting ?? store.Greeting;
        store.Replies["EHLO"] = "250-store\r\n250-AUTH PLAIN\r\n250 XCLIENT ADDR";
        await using var connection = await rig.Transport.ConnectAsync(new MemoryEndPoint($"store-1:{port}"));
        var node = new StoreNode("store-1", "store", FrozenDictionary<StoreService, int>.Empty, StoreTlsMode.None, "password", StoreState.Online);
        using var password = new Secret("secret"u8.ToArray());
        var client = IPEndPoint.Parse("192.0.2.7:4711");
        var leg = new StoreLeg(node, Alice, StoreLoginMethod.Password, null, password, null, 1, client, null, 5, "proxy");
        IStoreDialogue dialogue = port switch
        {
            143 => new ImapStoreDialogue(tellClientAddress: true),
            110 => new Pop3StoreDialogue(tellClientAddress: true),
            4190 => new SieveStoreDialogue(tellClientAddress: true, new(), rig.Time),
            _ => new SmtpStoreDialogue(tellClientAddress: true),
        };

        Assert.True((await dialogue.LogInAsync(new ProtocolConnection(connection), leg, CancellationToken.None)).IsDone);

        Assert.Contains(store.Commands, command => command.Contains("192.0.2.7", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_mta_learns_the_helo_and_the_host_name_and_only_a_users_own_login()
    {
        var store = await StartMtaAsync(Postfix);

        await SubmitAsync();
        await _rig.SendByMxAsync(Alice);

        var told = store.CommandsOf("XCLIENT");
        Assert.Matches($@"^XCLIENT ADDR=127.0.0.1 PORT=\d+ LOGIN={Alice} HELO=client.example.net NAME=\S+ REVERSE_NAME=\S+$", told[0]);
        Assert.DoesNotContain("LOGIN", told[1], StringComparison.Ordinal);
        Assert.Equal(["EHLO mail.example.org", "EHLO client.example.net"], store.CommandsOf("EHLO")[2..]);
        Assert.Equal(2, store.Connections);
    }

    [Theory, InlineData("ADDR"), InlineData("NAME HELO LOGIN")]
    public async Task An_mta_that_does_not_take_both_address_and_login_learns_nothing_of_a_user(string attributes)
    {
        var store = await StartMtaAsync($"250-store\r\n250 XCLIENT {attributes}");

        await SubmitAsync();

        Assert.Empty(store.CommandsOf("XCLIENT"));
    }

    [Theory]
    [InlineData("554 5.7.1 <unknown[127.0.0.1]>: Client host rejected: Access denied", "554 5.7.1 ")]
    [InlineData("421 4.7.0 store Error: too many connections from 127.0.0.1", "451 4.7.1 ")]
    [InlineData("550 5.7.0 Error: insufficient authorization", "451 4.4.0 ")]
    [InlineData("250 2.0.0 Ok", "250 ")]
    public async Task An_mta_may_judge_the_client_at_once(string reply, string heard)
    {
        (await StartMtaAsync(Postfix)).Replies["XCLIENT"] = reply;

        Assert.StartsWith(heard, await _rig.SendByMxAsync(Alice), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mx.example.net", "mx.example.net")]
    [InlineData("[127.0.0.9]", "[127.0.0.9]")]
    [InlineData("[1.2.3]", "unknown")]
    [InlineData("my computer", "unknown")]
    [InlineData("a..b", "unknown")]
    [InlineData("a.", "unknown")]
    public async Task A_kept_lmtp_connection_gets_a_valid_helo_for_each_client(string helo, string told)
    {
        var store = await PolicyStore.StartAsync(_rig, 24);
        store.Replies["LHLO"] = Dovecot;

        await _rig.SendByMxAsync(Alice);
        await (await _rig.GreetAsync(MailProtocol.Mx, helo)).SendMailAsync(Alice);

        Assert.EndsWith($" HELO={told}", store.CommandsOf("XCLIENT")[1], StringComparison.Ordinal);
        Assert.Equal(1, store.Connections);
    }

    [Fact]
    public async Task No_client_inherits_a_login_or_an_address_by_lmtp()
    {
        var store = await PolicyStore.StartAsync(_rig, 24);
        store.Replies["LHLO"] = Dovecot;

        await SubmitAsync();
        await _rig.SendByMxAsync(Alice);
        _rig.Stores.TellClientAddress = false;
        Assert.StartsWith("250 ", await _rig.SendByMxAsync(Alice), StringComparison.Ordinal);

        Assert.Contains($" LOGIN={Alice} ", store.CommandsOf("XCLIENT")[0], StringComparison.Ordinal);
        Assert.Equal(3, store.Connections);
    }

    private async Task SubmitAsync()
    {
        var client = await _rig.SendLoginAsync(MailProtocol.Submission);
        await client.ExpectAsync("235 *");
        Assert.StartsWith("250 ", await client.SendMailAsync(Alice), StringComparison.Ordinal);
    }

    private async Task<PolicyStore> StartMtaAsync(string offers)
    {
        _rig.Router.StoresTakeSmtp = true;
        _rig.Router.AddStore("store-1");
        var store = await PolicyStore.StartAsync(_rig, 25);
        store.Replies["EHLO"] = offers;
        return store;
    }
}
