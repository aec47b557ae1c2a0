using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.StoreLogin;

/// <summary>
/// TCP, the greeting, STARTTLS and its handshake take four round trips. The store in these tests answers only when it
/// has all commands of the fifth.
/// </summary>
public sealed class LoginRoundTripTests : IAsyncDisposable
{
    private const string ImapGreeting = "* OK [CAPABILITY IMAP4rev1 STARTTLS] store";
    private const string Capabilities = "* CAPABILITY IMAP4rev1 SASL-IR ID AUTH=PLAIN\r\nC OK\r\n";
    private const string ImapWelcome = "I OK\r\nL OK [CAPABILITY IMAP4rev1] in\r\n";
    private const string Offers = "+OK\r\nPIPELINING\r\nXCLIENT\r\n.\r\n";

    private readonly ProxyRig _rig = new(RigTransport.Linux, reactors: 1);
    private ScriptedStore? _store;

    public LoginRoundTripTests() => _rig.Router.AddStore("store-1", StoreTlsMode.StartTls);

    public ValueTask DisposeAsync() => _rig.DisposeAsync();

    [Theory]
    [InlineData(Capabilities + ImapWelcome, "a OK *")]
    [InlineData("* CAPABILITY IMAP4rev1 ID AUTH=PLAIN\r\nC OK\r\n" + ImapWelcome, "a OK *")]
    [InlineData("* CAPABILITY IMAP4rev1 ID ACL2=UNION\r\nC OK\r\n" + ImapWelcome, "a NO [UNAVAILABLE] *")]
    public async Task After_the_first_imap_login_the_capabilities_are_checked_without_a_wait(string answers, string heard)
    {
        await LogInByImapAskingFirstAsync(ImapGreeting);

        var (client, store) = await BeginAsync(MailProtocol.Imap, ImapGreeting);
        await AnswerAsync(store, ["C CAPABILITY", "I ID *", "L AUTHENTICATE PLAIN *"], answers);

        await client.ExpectAsync(heard);
    }

    [Fact]
    public async Task A_login_in_a_form_that_the_store_no_longer_takes_is_no_wrong_password()
    {
        await LogInByImapAskingFirstAsync(ImapGreeting);

        var (client, store) = await BeginAsync(MailProtocol.Imap, ImapGreeting);
        const string Refusal = "* CAPABILITY IMAP4rev1 ID\r\nC OK\r\nI OK\r\nL NO [AUTHENTICATIONFAILED] no\r\n";
        await AnswerAsync(store, ["C CAPABILITY", "I ID *", "L AUTHENTICATE PLAIN *"], Refusal);

        await client.ExpectAsync("a NO [UNAVAILABLE] *");
        await _rig.Log.SeeAsync(entry => entry.Text.Contains("its capabilities have changed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_server_with_another_greeting_gets_no_password_before_it_has_answered()
    {
        await LogInByImapAskingFirstAsync(ImapGreeting);

        var (client, store) = await BeginAsync(MailProtocol.Imap, "* OK [CAPABILITY IMAP4rev1 ACL2=UNION STARTTLS] Courier");
        await AnswerAsync(store, ["C CAPABILITY"], "* CAPABILITY IMAP4rev1 ACL2=UNION AUTH=PLAIN\r\nC OK\r\n");

        await client.ExpectAsync("a NO [UNAVAILABLE] *");
        await store.ExpectGoneAsync();
    }

    [Theory]
    [InlineData("master", "AUTH PLAIN *")]
    [InlineData("password", "USER *", "PASS secret")]
    public async Task A_dovecot_gets_xclient_and_the_pop3_login_together(string login, params string[] commands)
    {
        _rig.Router.AddStore("store-1", StoreTlsMode.StartTls, login);

        var (client, store) = await BeginAsync(MailProtocol.Pop3, "+OK [XCLIENT] Dovecot ready.");
        await AnswerAsync(store, ["XCLIENT *", .. commands], "+OK\r\n" + string.Concat(commands.Select(_ => "+OK in\r\n")));

        await client.ExpectAsync("+OK in");
    }

    [Theory]
    [InlineData(Offers + "+OK\r\n+OK in\r\n", "+OK in")]
    [InlineData("+OK\r\nPIPELINING\r\n.\r\n-ERR unknown\r\n+OK in\r\n", "+OK in")]
    [InlineData(Offers + "-ERR not from you\r\n+OK in\r\n", "-ERR [SYS/TEMP] *")]
    public async Task After_the_first_pop3_login_the_offers_are_checked_without_a_wait(string answers, string heard)
    {
        var (client, store) = await BeginAsync(MailProtocol.Pop3, "+OK store");
        await AnswerAsync(store, ["CAPA"], Offers);
        await AnswerAsync(store, ["XCLIENT *", "AUTH PLAIN *"], "+OK\r\n+OK in\r\n");
        await client.ExpectAsync("+OK in");

        (client, store) = await BeginAsync(MailProtocol.Pop3, "+OK store");
        await AnswerAsync(store, ["CAPA", "XCLIENT *", "AUTH PLAIN *"], answers);

        await client.ExpectAsync(heard);
    }

    private static async Task AnswerAsync(DialogueClient store, string[] commands, string answers)
    {
        foreach (var command in commands)
        {
            await store.ExpectAsync(command);
        }

        await store.SendAsync(answers);
    }

    private async Task LogInByImapAskingFirstAsync(string greeting)
    {
        var (client, store) = await BeginAsync(MailProtocol.Imap, greeting);
        await AnswerAsync(store, ["C CAPABILITY"], Capabilities);
        await AnswerAsync(store, ["I ID *", "L AUTHENTICATE PLAIN *"], ImapWelcome);
        await client.ExpectAsync("a OK *");
    }

    private async Task<(DialogueClient Client, DialogueClient Store)> BeginAsync(MailProtocol protocol, string greeting)
    {
        var isImap = protocol == MailProtocol.Imap;
        _store ??= await _rig.StoreAsync("store-1", isImap ? 143 : 110);
        var client = await _rig.SendLoginAsync(protocol);
        var store = await _store.AcceptOneAsync();
        await store.SendLineAsync(greeting);
        await AnswerAsync(store, [isImap ? "T STARTTLS" : "STLS"], isImap ? "T OK\r\n" : "+OK\r\n");
        var tls = store.Connection.Features.Get<ITlsFeature>()!;
        Assert.Equal(TlsOutcome.Done, await tls.BecomeServerAsync(_rig.StoreTls("store-1"), CancellationToken.None));
        return (client, store);
    }
}
