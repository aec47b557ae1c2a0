using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>After its login, a client cannot use the store's trust in the proxy.</summary>
public abstract class GuardSuite(RigTransport on) : IAsyncDisposable
{
    private const string Plain = "AGFsaWNlQGV4YW1wbGUub3JnAHNlY3JldA==";

    private readonly ProxyRig _rig = new(on);

    public async ValueTask DisposeAsync()
    {
        await _rig.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Managesieve_commands_behind_the_login_are_guarded_and_answered_in_order()
    {
        var (client, proxy) = await SieveAsync("NOOP\r\nUNAUTHENTICATE\r\nAUTHENTICATE \"EXTERNAL\" \"Ym9i\"\r\nLOGOUT\r\n");
        await client.EndAsync();

        await proxy.ExpectAsync("NOOP");
        await proxy.SendLineAsync("OK \"first\"");
        await proxy.ExpectAsync("LOGOUT");
        await proxy.ExpectEndAsync();
        await proxy.SendLineAsync("OK \"last\"");
        await proxy.EndAsync();

        await ExpectAsync(client, "OK \"first\"", "NO *", "NO *", "OK \"last\"");
        await client.ExpectEndAsync();
        await LogSaysAsync("14 bytes in");
    }

    [Fact]
    public async Task Large_scripts_pass_both_ways()
    {
        var (client, proxy) = await SieveAsync();
        var script = string.Concat(Enumerable.Repeat("# AUTHENTICATE\r\n", 100_000));

        await PassAsync(client, proxy, $"PUTSCRIPT \"a\" {{{script.Length}+}}\r\n{script}\r\nGETSCRIPT \"a\"\r\n");
        await PassAsync(proxy, client, $"OK\r\n{{{script.Length}}}\r\n{script}\r\nOK\r\n");
    }

    [Fact]
    public async Task A_flood_of_refused_commands_is_answered_completely()
    {
        var (client, _) = await SieveAsync();

        var sending = client.SendAsync(string.Concat(Enumerable.Repeat("UNAUTHENTICATE\r\n", 5_000)));

        await ExpectAsync(client, [.. Enumerable.Repeat("NO *", 5_000)]);
        await sending;
    }

    [Fact]
    public async Task A_session_that_cannot_be_followed_ends_with_a_goodbye()
    {
        var (client, proxy) = await SieveAsync();
        await PassAsync(client, proxy, "CHECKSCRIPT {1+}\r\nx");

        await client.SendLineAsync(" UNAUTHENTICATE");

        await client.ExpectAsync("BYE *");
        await client.ExpectEndAsync();
        await proxy.ExpectGoneAsync();
        await LogSaysAsync("cannot be followed (the client sent text after a script's literal)");
    }

    [Fact]
    public async Task A_store_that_closes_ends_a_session_whose_commands_wait()
    {
        var (client, proxy) = await SieveAsync("NOOP\r\nUNAUTHENTICATE\r\nNOOP\r\n");
        await proxy.ExpectAsync("NOOP");

        await proxy.SendAsync("BY");
        await proxy.EndAsync();

        Assert.Equal("BY", await client.ReadAsync(2));
        await client.ExpectEndAsync();
        await client.EndAsync();
        await proxy.ExpectEndAsync();
        await LogSaysAsync("StoreClosed");
    }

    [Fact]
    public async Task A_move_ends_a_session_whose_commands_wait()
    {
        var (client, proxy) = await SieveAsync("NOOP\r\nUNAUTHENTICATE\r\n");
        await proxy.ExpectAsync("NOOP");

        _rig.Router.Pin("alice@example.org", "store-2");
        await proxy.SendLineAsync("OK");

        await client.ExpectAsync("OK");
        await client.ExpectUntilAsync("BYE *");
        await proxy.ExpectGoneAsync();
    }

    [Fact]
    public async Task A_message_waits_for_354_and_has_no_end_but_its_own()
    {
        var (client, proxy) = await SubmissionAsync("DATA\r\nXCLIENT LOGIN=bob\r\nDATA\r\na\n.\nXCLIENT LOGIN=bob\r\n.\r\nAUTH EXTERNAL\r\n");

        await proxy.ExpectAsync("DATA");
        await proxy.SendLineAsync("554 no");
        await proxy.ExpectAsync("DATA");
        await proxy.SendLineAsync("354 go");
        await ExpectAsync(proxy, "a", "..", "XCLIENT LOGIN=bob", ".");
        await proxy.SendLineAsync("250 taken");

        await ExpectAsync(client, "554 no", "503 *", "354 go", "250 taken", "503 *");
        await PassAsync(client, proxy, "QUIT\r\n");
    }

    [Fact]
    public async Task Bdat_reaches_a_store_only_after_it_has_offered_chunking()
    {
        var (client, proxy) = await SubmissionAsync("BDAT 6 LAST\r\nRSET\r\nEHLO a\r\nBDAT 6 LAST\r\nRSET\r\n");

        await proxy.ExpectAsync("EHLO a");
        await proxy.SendLineAsync("250-store\r\n250-CHUNKING\r\n250 XCLIENT LOGIN");

        await ExpectAsync(client, "451 *", "250-store", "250 CHUNKING");
        await ExpectAsync(proxy, "BDAT 6 LAST", "RSET");
    }

    [Theory]
    [InlineData("UNAUTHENTICATE", "COMPRESS=DEFLATE IDLE"), InlineData("ID", "UNAUTHENTICATE IDLE COMPRESS=DEFLATE")]
    public async Task Where_an_imap_store_offers_unauthenticate_that_and_compress_are_hidden_and_refused(string before, string after)
    {
        _rig.Stores.TellClientAddress = false;
        await using var store = await _rig.StoreAsync("store-1", 143);
        var client = await _rig.SendLoginAsync(MailProtocol.Imap);
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync($"* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN {before}] store");
        await proxy.ExpectAsync("L AUTHENTICATE *");
        await proxy.SendLineAsync("L OK in");
        await proxy.ExpectAsync("D CAPABILITY");
        await proxy.SendLineAsync($"* CAPABILITY IMAP4rev1 {after}\r\nD OK");
        await client.ExpectAsync("a OK [CAPABILITY IMAP4rev1 IDLE] in");

        await client.SendLineAsync("b UNAUTHENTICATE\r\nc COMPRESS DEFLATE\r\nd X {18+}\r\nx UNAUTHENTICATE\r\n\r\ne IDLE");
        await proxy.ExpectAsync("d X {18}");
        await proxy.SendLineAsync("d BAD");
        await proxy.ExpectAsync("e IDLE");
        await proxy.SendLineAsync("+ idling");

        await ExpectAsync(client, "b BAD *", "c BAD *", "d BAD", "+ idling");
        _rig.Router.Pin("alice@example.org", "store-2");
        await client.ExpectAsync("\\* BYE *");
    }

    [Fact]
    public async Task A_pop3_refusal_comes_after_a_large_message()
    {
        await using var store = await _rig.StoreAsync("store-1", 110);
        var client = await _rig.SendLoginAsync(MailProtocol.Pop3);
        var proxy = await store.AcceptPop3LoginAsync();
        await client.ExpectAsync("+OK *");

        await client.SendLineAsync("RETR 1\r\nXCLIENT ADDR=192.0.2.1\r\nUSER bob\r\nQUIT");
        await proxy.ExpectAsync("RETR 1");
        await PassAsync(proxy, client, $"+OK\r\n{new string('x', 1_000_000)}\r\n.\r\n");

        await ExpectAsync(client, "-ERR *", "-ERR *");
        await proxy.ExpectAsync("QUIT");
    }

    private static async Task ExpectAsync(DialogueClient peer, params string[] patterns)
    {
        foreach (var pattern in patterns)
        {
            await peer.ExpectAsync(pattern);
        }
    }

    private static async Task PassAsync(DialogueClient from, DialogueClient to, string text)
    {
        var sending = from.SendAsync(text);
        Assert.True(text == await to.ReadAsync(text.Length));
        await sending;
    }

    private Task LogSaysAsync(string text) =>
        Eventually.TrueAsync(() => _rig.Log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal)));

    private async Task<(DialogueClient Client, DialogueClient Proxy)> SubmissionAsync(string behindLogin)
    {
        _rig.Router.AddStore("store-1", submission: true);
        var store = await _rig.StoreAsync("store-1", 587);
        var client = await _rig.GreetAsync(MailProtocol.Submission);
        await client.SendAsync($"AUTH PLAIN {Plain}\r\n{behindLogin}");
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync("220 store");
        await proxy.ExpectAsync("EHLO *");
        await proxy.SendLineAsync("250-store\r\n250 AUTH PLAIN");
        await proxy.ExpectAsync("AUTH PLAIN *");
        await proxy.SendLineAsync("235 2.7.0 in");
        await client.ExpectAsync("235 *");
        return (client, proxy);
    }

    private async Task<(DialogueClient Client, DialogueClient Proxy)> SieveAsync(string behindLogin = "")
    {
        var store = await _rig.StoreAsync("store-1", 4190);
        var client = await _rig.GreetAsync(MailProtocol.Sieve);
        await client.SendAsync($"AUTHENTICATE \"PLAIN\" \"{Plain}\"\r\n{behindLogin}");
        var proxy = await store.AcceptSieveLoginAsync();
        await client.ExpectAsync("OK *");
        return (client, proxy);
    }
}
