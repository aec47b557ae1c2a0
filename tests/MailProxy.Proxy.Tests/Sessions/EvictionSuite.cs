using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.PreLogin;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>What clients hear when the budget for connections without a login is spent.</summary>
public abstract class EvictionSuite(RigTransport on) : IDisposable
{
    private const string Busy = "This server is too busy, please try again later.";

    // Its clock stands still, so no evicted connection is aborted.
    private readonly PreLoginBudget _budget = new(64 * 1024 * 1024, new FakeTimeProvider());

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        _budget.Dispose();
    }

    [Theory]
    [InlineData(MailProtocol.Imap, $"\\* BYE [UNAVAILABLE] {Busy}")]
    [InlineData(MailProtocol.Pop3, $"-ERR [SYS/TEMP] {Busy}")]
    [InlineData(MailProtocol.Sieve, $"BYE (TRYLATER) \"{Busy}\"")]
    [InlineData(MailProtocol.Submission, $"421 4.3.2 {Busy}")]
    [InlineData(MailProtocol.Mx, $"421 4.3.2 {Busy}")]
    [InlineData(MailProtocol.Lmtp, $"421 4.3.2 {Busy}")]
    public async Task An_evicted_client_hears_a_temporary_failure(MailProtocol protocol, string goodbye)
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        var client = await rig.GreetAsync(protocol);

        _budget.EvictAll();

        await client.ExpectAsync(goodbye);
        await client.ExpectEndAsync();
    }

    [Fact]
    public async Task An_evicted_handshake_is_no_fault_of_the_clients_tls()
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        var client = await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit);
        await Eventually.TrueAsync(() => rig.Node.Deadlines.Handshakes == 1);

        _budget.EvictAll();

        await client.ExpectGoneAsync();
        await Eventually.TrueAsync(() => rig.Node.Limits.Count == 0);
        Assert.DoesNotContain(rig.Log.Entries, entry => entry.Level > LogLevel.Debug && entry.Text.Contains("TLS", StringComparison.Ordinal));
    }

    [Fact]
    public async Task From_the_right_password_on_a_login_takes_nothing_and_goes_on()
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.SendLoginAsync(MailProtocol.Imap);
        await Eventually.TrueAsync(() => rig.Node.Limits.Count == 1 && _budget.Used == 0);

        _budget.EvictAll();

        var proxy = await store.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");
        await client.SendLineAsync("b NOOP");
        await proxy.ExpectAsync("b NOOP");
    }

    [Fact]
    public async Task After_a_wrong_password_a_client_is_still_counted()
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        var client = await rig.SendLoginAsync(MailProtocol.Imap, "wrong");
        await client.ExpectAsync("a NO *");

        _budget.EvictAll();

        await client.ExpectAsync("\\* BYE [UNAVAILABLE] *");
    }

    [Theory]
    [InlineData("DATA\r\n")]
    [InlineData("BDAT 1000000 LAST\r\n")]
    public async Task A_message_is_counted_and_its_eviction_delivers_nothing_and_blames_no_store(string begin)
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        await using var store = await rig.StoreAsync("store-1", 24);
        var (client, proxy) = await NameAliceAsync(rig, store);
        var before = _budget.Used;
        await client.SendAsync(begin + "Subject: x\r\n\r\n");
        await Eventually.TrueAsync(() => _budget.Used >= before + (32 * 1024));

        _budget.EvictAll();

        await client.ExpectUntilAsync($"421 4.3.2 {Busy}");
        await client.ExpectEndAsync();
        await proxy.AssertCutAsync();
        AssertOnlyTheEvictionIsLogged(rig);
    }

    [Theory]
    [InlineData("MAIL FROM:*")]
    [InlineData("RCPT TO:*")]
    public async Task An_eviction_waits_for_the_stores_answer_so_that_no_client_can_make_a_store_look_dead(string command)
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        await using var store = await rig.StoreAsync("store-1", 24);
        var client = await rig.GreetAsync(MailProtocol.Mx);
        await client.SendLineAsync("MAIL FROM:<me@example.net>\r\nRCPT TO:<alice@example.org>");
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync("220 store LMTP");
        foreach (var expected in new[] { "LHLO *", "MAIL FROM:*", "RCPT TO:*" })
        {
            await proxy.ExpectAsync(expected);
            if (expected == command)
            {
                _budget.EvictAll();
                await Eventually.TrueAsync(() => rig.Log.Entries.Any(entry => entry.Level == LogLevel.Warning));
            }

            await proxy.SendLineAsync("250 OK");
        }

        await client.ExpectUntilAsync($"421 4.3.2 {Busy}");
        await client.ExpectEndAsync();
        AssertOnlyTheEvictionIsLogged(rig);
    }

    [Fact]
    public async Task A_sender_hears_the_answer_to_a_message_that_the_store_has_got()
    {
        await using var rig = new ProxyRig(on) { Budget = _budget };
        await using var store = await rig.StoreAsync("store-1", 24);
        var (client, proxy) = await NameAliceAsync(rig, store);
        await client.SendAsync("DATA\r\nSubject: x\r\n\r\n.\r\n");
        await proxy.TakeDataAsync();

        _budget.EvictAll();

        await proxy.SendLineAsync("250 2.0.0 stored");
        await client.ExpectAsync("354 *");
        await client.ExpectAsync("250 2.0.0 *");
        _budget.EvictAll();
        await client.ExpectAsync($"421 4.3.2 {Busy}");
    }

    private static void AssertOnlyTheEvictionIsLogged(ProxyRig rig) =>
        Assert.StartsWith("Evicted 1 ", Assert.Single(rig.Log.Entries, entry => entry.Level >= LogLevel.Warning).Text, StringComparison.Ordinal);

    private static async Task<(DialogueClient Client, DialogueClient Proxy)> NameAliceAsync(ProxyRig rig, ScriptedStore store)
    {
        var client = await rig.GreetAsync(MailProtocol.Mx);
        await client.SendLineAsync("MAIL FROM:<me@example.net>\r\nRCPT TO:<alice@example.org>");
        var proxy = await store.AcceptLmtpAsync();
        await proxy.TakeRecipientAsync("alice@example.org");
        await client.ExpectUntilAsync("250 2.1.5 *");
        return (client, proxy);
    }
}
