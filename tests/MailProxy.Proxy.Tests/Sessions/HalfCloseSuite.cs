using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>Clients that send everything at once and then close their sending side, as <c>nc -N</c> and socat do.</summary>
public abstract class HalfCloseSuite(RigTransport on)
{
    private static readonly string Alice = Convert.ToBase64String(Encoding.UTF8.GetBytes("\0alice@example.org\0secret"));

    [Theory]
    [InlineData(ListenerTlsMode.None)]
    [InlineData(ListenerTlsMode.Implicit)]
    public async Task An_IMAP_session_in_one_write_is_answered_to_its_end(ListenerTlsMode tls)
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await SayAllAsync(rig, MailProtocol.Imap, "a LOGIN alice@example.org secret\r\nb NOOP\r\nc LOGOUT\r\n", tls);
        var proxy = await store.AcceptImapLoginAsync();
        await AnswerAsync(proxy, ["b NOOP", "c LOGOUT"], "b OK\r\n* BYE\r\nc OK\r\n");
        await client.ExpectUntilAsync("a OK *");
        await client.ExpectAsync("b OK");
        await client.ExpectUntilAsync("c OK");
        await client.ExpectEndAsync();
    }

    [Fact]
    public async Task A_login_without_further_commands_is_answered()
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await SayAllAsync(rig, MailProtocol.Imap, "a LOGIN alice@example.org secret\r\n");
        var proxy = await store.AcceptImapLoginAsync();
        await AnswerAsync(proxy, [], "");
        await client.ExpectUntilAsync("a OK *");
        await client.ExpectEndAsync();
    }

    [Fact]
    public async Task A_refused_login_is_answered_and_the_next_in_the_same_write_is_tried()
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await SayAllAsync(rig, MailProtocol.Imap, "a LOGIN alice@example.org wrong\r\nb LOGIN alice@example.org secret\r\nc LOGOUT\r\n");
        await client.ExpectAsync("\\* OK *");
        await client.ExpectAsync("a NO *");
        var proxy = await store.AcceptImapLoginAsync();
        await AnswerAsync(proxy, ["c LOGOUT"], "* BYE\r\nc OK\r\n");
        await client.ExpectUntilAsync("c OK");
        await client.ExpectEndAsync();
    }

    [Fact]
    public async Task A_POP3_session_in_one_write_is_answered_to_its_end()
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 110);
        var client = await SayAllAsync(rig, MailProtocol.Pop3, "USER alice@example.org\r\nPASS secret\r\nSTAT\r\nQUIT\r\n");
        var proxy = await store.AcceptPop3LoginAsync();
        await AnswerAsync(proxy, ["STAT", "QUIT"], "+OK 0 0\r\n+OK bye\r\n");
        await client.ExpectUntilAsync("+OK 0 0");
        await client.ExpectAsync("+OK bye");
        await client.ExpectEndAsync();
    }

    [Fact]
    public async Task A_ManageSieve_session_in_one_write_is_answered_to_its_end()
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 4190);
        var client = await SayAllAsync(rig, MailProtocol.Sieve, $"AUTHENTICATE \"PLAIN\" \"{Alice}\"\r\nLISTSCRIPTS\r\nLOGOUT\r\n");
        var proxy = await store.AcceptSieveLoginAsync();
        await AnswerAsync(proxy, ["LISTSCRIPTS", "LOGOUT"], "OK \"none\"\r\nOK \"bye\"\r\n");
        await client.ExpectUntilAsync("OK \"none\"");
        await client.ExpectAsync("OK \"bye\"");
        await client.ExpectEndAsync();
    }

    [Theory]
    [InlineData(MailProtocol.Submission, "EHLO script", "250 2.*")]
    [InlineData(MailProtocol.Lmtp, "LHLO script", "250 2.*")]
    [InlineData(MailProtocol.Mx, "EHLO script", "250 2.*")]
    public async Task A_message_in_one_write_is_delivered_and_answered(MailProtocol protocol, string hello, string answer)
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-2", 24);
        var login = protocol == MailProtocol.Submission ? $"AUTH PLAIN {Alice}\r\n" : "";
        var client = await SayAllAsync(
            rig, protocol, $"{hello}\r\n{login}MAIL FROM:<alice@example.org>\r\nRCPT TO:<bob@example.org>\r\nDATA\r\nSubject: x\r\n\r\nhi\r\n.\r\nQUIT\r\n");
        var proxy = await store.AcceptLmtpAsync();
        await proxy.TakeRecipientAsync("bob@example.org");
        Assert.Equal("hi", (await proxy.TakeDataAsync())[^1]);
        await proxy.SendLineAsync("250 2.0.0 OK");
        await client.ExpectUntilAsync("354 *");
        await client.ExpectAsync(answer);

        // The proxy waits a second to see whether the client is still there. A client that is gone may have missed the reply, and may send the message again.
        var goodbye = client.ExpectAsync("221 *");
        await Eventually.TrueAsync(() => goodbye.IsCompleted, between: () => rig.Time.Advance(TimeSpan.FromSeconds(1)), everyMilliseconds: 20);

        await goodbye;
        await client.ExpectEndAsync();
    }

    private static async Task<DialogueClient> SayAllAsync(ProxyRig rig, MailProtocol protocol, string session, ListenerTlsMode tls = ListenerTlsMode.None)
    {
        var client = await rig.ConnectAsync(protocol, tls);
        if (tls == ListenerTlsMode.Implicit)
        {
            await client.BecomeEncryptedAsync(rig.ClientTls);
        }

        await client.SendAsync(session);
        await client.EndAsync();
        return client;
    }

    private static async Task AnswerAsync(DialogueClient store, IReadOnlyList<string> commands, string answers)
    {
        foreach (var command in commands)
        {
            await store.ExpectAsync(command);
        }

        await store.ExpectEndAsync();
        await store.SendAsync(answers);
        await store.DisposeAsync();
    }
}
