using System.Collections.Frozen;
using System.Net;
using MailProxy.Directory;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Sieve;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Wire;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Proxy.Tests.Sieve;

/// <summary>Tests the store dialogue directly, because clients on the memory transport have no IP address to send.</summary>
public abstract class SieveStoreDialogueSuite(RigTransport on) : IAsyncDisposable
{
    private readonly Secret _master = new("master"u8.ToArray());
    private readonly List<Secret> _secrets = [];
    private readonly List<ConnectionContext> _dialled = [];

    [Theory]
    [InlineData("\"XCLIENT\"", "XCLIENT ADDR=192.0.2.7 PORT=4711 SESSION=1000000000000 TTL=5")]
    [InlineData("\"XCLIENT\" \"ADDR TTL\"", "XCLIENT ADDR=192.0.2.7 TTL=5")]
    public async Task Xclient_is_sent_only_over_tls(string offer, string said)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "\"XCLIENT\"\r\n");
        await store.SendAsync($"\"SASL\" \"PLAIN\"\r\n{offer}\r\nOK\r\n");
        await store.ExpectAsync(said);
        await store.SendLineAsync("OK \"Updated\"");
        await store.ExpectAsync("AUTHENTICATE \"PLAIN\" \"*\"");
        await store.SendLineAsync("OK \"Logged in.\"");
        Assert.Equal("Logged in.", (await welcome).Value?.Text);
    }

    [Fact]
    public async Task Xclient_is_sent_only_after_starttls()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, listener) = await DialAsync(rig, isUpgraded: false);
        var store = await listener.AcceptOneAsync();
        await store.SendAsync("\"SASL\" \"PLAIN\"\r\n\"XCLIENT\"\r\nOK\r\n");
        await store.ExpectAsync("AUTHENTICATE \"PLAIN\" \"*\"");
        await store.SendLineAsync("OK");
        Assert.True((await welcome).IsDone);
    }

    [Theory]
    [InlineData(StoreLoginMethod.Master)]
    [InlineData(StoreLoginMethod.External)]
    public async Task A_silent_dovecot_with_implicit_tls_gets_a_noop_whose_reply_does_not_reach_the_client(StoreLoginMethod method)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await AuthenticateAsync(rig, StoreTlsMode.Implicit, "Dovecot (Debian) Pigeonhole", method);
        await rig.Time.PassDelayAsync(TimeSpan.FromSeconds(1));
        await store.ExpectAsync("NOOP");
        await store.SendAsync("OK \"Logged in.\"\r\nOK \"NOOP Completed\"\r\nOK \"next\"\r\n");
        Assert.Equal("Logged in.", (await welcome).Value?.Text);
        var next = await new ProtocolConnection(_dialled[^1]).ReadLineAsync(100, CancellationToken.None);
        Assert.Equal("OK \"next\""u8.ToArray(), next.Value);
    }

    [Fact]
    public async Task A_refusal_after_the_noop_ends_the_login_at_once()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await AuthenticateAsync(rig, StoreTlsMode.Implicit, "Dovecot Pigeonhole");
        await rig.Time.PassDelayAsync(TimeSpan.FromSeconds(1));
        await store.ExpectAsync("NOOP");
        await store.SendLineAsync("NO \"Authentication failed.\"");
        Assert.Equal(ProxyFailure.StoreRefusedLogin, (await welcome).Report?.Failure);
    }

    [Theory]
    [InlineData(StoreTlsMode.None, "Dovecot Pigeonhole", StoreLoginMethod.Master)]
    [InlineData(StoreTlsMode.Implicit, "Cyrus timsieved", StoreLoginMethod.Master)]
    [InlineData(StoreTlsMode.Implicit, "Dovecot Pigeonhole", StoreLoginMethod.Bearer)]
    public async Task Other_slow_logins_get_no_noop(StoreTlsMode tls, string implementation, StoreLoginMethod method)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await AuthenticateAsync(rig, tls, implementation, method);
        rig.Time.Advance(TimeSpan.FromSeconds(5));
        await store.SendLineAsync("\"\"");
        await store.ExpectAsync("\"*\"");
        await store.SendLineAsync("OK");
        Assert.True((await welcome).IsDone);
    }

    [Fact]
    public async Task Capabilities_sent_before_tls_no_longer_count()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "\"XCLIENT\"\r\n\"SIEVE\" \"evil\"\r\n");
        await store.SendAsync("\"SIEVE\" \"fileinto\"\r\nOK\r\n");
        await store.ExpectAsync("AUTHENTICATE *");
        await store.SendLineAsync("OK");
        Assert.Equal("Logged in.", (await welcome).Value?.Text);
        Assert.Equal("fileinto", Scripts.Sieve);
    }

    [Theory]
    [InlineData("\"SASL\" \"PLAIN\"\r\n\"XCLIENT\"\r\nOK\r\n", "NO \"not you\"", 4, ProxyFailure.StoreProtocolError)]
    [InlineData("\"XCLIENT\"\r\nOK\r\n", "NO (TRYLATER)", 1, ProxyFailure.StoreTemporaryFailure)]
    public async Task A_store_that_offers_xclient_and_refuses_it_is_a_protocol_error(string capabilities, string answer, int versions, ProxyFailure failure)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "");
        await store.SendAsync(capabilities);
        for (var version = 0; version < versions; version++)
        {
            await store.ExpectAsync("XCLIENT ADDR=*");
            await store.SendLineAsync(answer);
        }

        Assert.Equal(failure, (await welcome).Failure);
    }

    [Theory]
    [InlineData("OK \"no capabilities at all\"\r\n", ProxyFailure.StoreTlsFailed)]
    [InlineData("BYE \"full\"\r\n", ProxyFailure.StoreProtocolError)]
    [InlineData("BYE (TRYLATER)\r\n", ProxyFailure.StoreTemporaryFailure)]
    [InlineData("* OK [CAPABILITY IMAP4rev1]\r\n", ProxyFailure.StoreProtocolError)]
    public async Task An_invalid_greeting_or_one_without_starttls_fails_the_login(string greeting, ProxyFailure failure)
    {
        await using var rig = new ProxyRig(on);
        var (welcome, listener) = await DialAsync(rig);
        await (await listener.AcceptOneAsync()).SendAsync(greeting);
        Assert.Equal(failure, (await welcome).Failure);
    }

    [Fact]
    public async Task Endless_capabilities_fail_the_login()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, listener) = await DialAsync(rig);
        await (await listener.AcceptOneAsync()).SendAsync(string.Concat(Enumerable.Range(0, 60).Select(number => $"\"X{number}\"\r\n")));
        Assert.Equal(ProxyFailure.StoreProtocolError, (await welcome).Failure);
    }

    [Fact]
    public async Task Replies_without_tls_after_starttls_fail_the_login()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, listener) = await DialAsync(rig);
        var store = await listener.AcceptOneAsync();
        await store.SendAsync("\"STARTTLS\"\r\nOK\r\n");
        await store.ExpectAsync("STARTTLS");
        await store.SendAsync("OK \"Begin\"\r\n\"SASL\" \"PLAIN\"\r\nOK \"as if encrypted\"\r\n");
        Assert.Equal(ProxyFailure.StoreTlsFailed, (await welcome).Failure);
    }

    [Fact]
    public async Task A_long_response_is_a_literal()
    {
        await using var rig = new ProxyRig(on);
        var (welcome, store) = await StartAsync(rig, "", StoreLoginMethod.Token, new string('t', 2_000));
        await store.SendAsync("\"SASL\" \"OAUTHBEARER\"\r\nOK\r\n");
        var command = await store.ExpectAsync("AUTHENTICATE \"OAUTHBEARER\" {*+}");
        await store.ReadAsync(int.Parse(command[(command.IndexOf('{', StringComparison.Ordinal) + 1)..^2], System.Globalization.CultureInfo.InvariantCulture));
        Assert.Equal("", await store.ReadLineAsync());
        await store.SendLineAsync("\"eyJzdGF0dXMiOiJpbnZhbGlkX3Rva2VuIn0=\"");
        await store.ExpectAsync("\"AQ==\"");
        await store.SendLineAsync("NO \"Authentication failed.\"");
        var refused = await welcome;
        Assert.Equal(ProxyFailure.StoreRefusedLogin, refused.Failure);
        Assert.Contains("(invalid_token)", refused.Detail, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _dialled)
        {
            await connection.DisposeAsync();
        }

        _secrets.ForEach(secret => secret.Dispose());
        _master.Dispose();
        GC.SuppressFinalize(this);
    }

    private LearntSieveExtensions Scripts { get; } = new();

    // Runs the dialogue until the store has read AUTHENTICATE. The dialogue does not make the handshake of implicit TLS.
    private async Task<(Task<Outcome<StoreWelcome>> Welcome, DialogueClient Store)> AuthenticateAsync(
        ProxyRig rig, StoreTlsMode tls, string implementation, StoreLoginMethod method = StoreLoginMethod.Master)
    {
        var (welcome, listener) = await DialAsync(rig, method, "token", isUpgraded: false, tls);
        var store = await listener.AcceptOneAsync();
        await store.SendAsync($"\"IMPLEMENTATION\" \"{implementation}\"\r\n\"SASL\" \"PLAIN OAUTHBEARER\"\r\nOK\r\n");
        await store.ExpectAsync("AUTHENTICATE *");
        return (welcome, store);
    }

    // Runs the dialogue until STARTTLS has finished.
    private async Task<(Task<Outcome<StoreWelcome>> Welcome, DialogueClient Store)> StartAsync(
        ProxyRig rig, string inClear, StoreLoginMethod method = StoreLoginMethod.Master, string secret = "")
    {
        var (welcome, listener) = await DialAsync(rig, method, secret);
        var store = await listener.AcceptOneAsync();
        await store.SendAsync($"{inClear}\"STARTTLS\"\r\nOK \"ready\"\r\n");
        await store.ExpectAsync("STARTTLS");
        await store.SendLineAsync("OK \"Begin TLS negotiation now.\"");
        Assert.Equal(TlsOutcome.Done, await store.Connection.Features.Get<ITlsFeature>()!.BecomeServerAsync(rig.StoreTls(), CancellationToken.None));
        return (welcome, store);
    }

    private async Task<(Task<Outcome<StoreWelcome>> Welcome, ScriptedStore Listener)> DialAsync(
        ProxyRig rig, StoreLoginMethod method = StoreLoginMethod.Master, string secret = "", bool isUpgraded = true,
        StoreTlsMode tls = StoreTlsMode.StartTls)
    {
        var listener = await rig.StoreAsync("store-1", 4190);
        _dialled.Add(await rig.Transport.ConnectAsync(listener.EndPoint, CancellationToken.None));
        _secrets.Add(new Secret(System.Text.Encoding.ASCII.GetBytes(secret)));
        var wire = new ProtocolConnection(_dialled[^1]);
        var node = new StoreNode(
            "store-1", "store-1.example.org", FrozenDictionary<StoreService, int>.Empty, tls, "master", StoreState.Online);
        var leg = new StoreLeg(
            node, "alice@example.org", method, new MasterAccount("proxy", _master), _secrets[^1], isUpgraded ? rig.ClientTls : null,
            1, new IPEndPoint(IPAddress.Parse("192.0.2.7"), 4711), null, 5, "mail.example.org");
        return (new SieveStoreDialogue(tellClientAddress: true, Scripts, rig.Time).LogInAsync(wire, leg, CancellationToken.None).AsTask(), listener);
    }
}
