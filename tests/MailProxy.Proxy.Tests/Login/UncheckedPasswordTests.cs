using MailProxy.Directory;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Proxy.Tests.Login;

/// <summary>An auth_http service that only names the server.</summary>
public sealed class UncheckedPasswordTests : IAsyncDisposable
{
    private const string Wrong = "L NO [AUTHENTICATIONFAILED] no";

    private readonly ProxyRig _rig = new(RigTransport.Linux);
    private readonly List<string> _headers = ["Auth-Status: OK", "Auth-Server: store-1"];
    private readonly DirectoryOptions _options = new() { Provider = "http" };
    private readonly AuthHttpService _service;
    private IDirectoryProvider? _directory;

    public UncheckedPasswordTests()
    {
        _service = new(_ => AuthHttpService.Answer([.. _headers]));
        _rig.Stores.Login = StoreLoginMethod.Password;
        _rig.Router.AddStore("store-1", login: null, submission: true);
        _options.HttpAuth.Urls = [_service.Url];

        // Two wrong passwords are checked, and the third is refused without a wait.
        (_options.Guard.Free, _options.Guard.LongestWait) = (1, TimeSpan.FromMilliseconds(1));
    }

    public async ValueTask DisposeAsync()
    {
        await _rig.DisposeAsync();
        await _directory!.DisposeAsync();
        await _service.DisposeAsync();
    }

    [Theory]
    [InlineData(MailProtocol.Imap, Wrong, "a NO [AUTHENTICATIONFAILED] *", true)]
    [InlineData(MailProtocol.Imap, "L NO Login failed.", "a NO [AUTHENTICATIONFAILED] *", true)]
    [InlineData(MailProtocol.Imap, "* OK [ALERT] news\r\n" + Wrong, "a NO [AUTHENTICATIONFAILED] *", true)]
    [InlineData(MailProtocol.Imap, "L NO [UNAVAILABLE] later", "a NO [UNAVAILABLE] *", false)]
    [InlineData(MailProtocol.Imap, "L NO [PRIVACYREQUIRED] no", "a NO [UNAVAILABLE] *", false)]
    [InlineData(MailProtocol.Imap, "L BAD what", "a NO [UNAVAILABLE] *", false)]
    [InlineData(MailProtocol.Imap, "L OK [CAPABILITY IMAP4rev1] in", "a OK *", false)]
    [InlineData(MailProtocol.Pop3, "-ERR [AUTH] no", "-ERR [AUTH] *", true)]
    [InlineData(MailProtocol.Pop3, "-ERR Login failed.", "-ERR [AUTH] *", true)]
    [InlineData(MailProtocol.Pop3, "-ERR no", "-ERR no", true)]
    [InlineData(MailProtocol.Pop3, "-ERR [SYS/PERM] no", "-ERR [SYS/TEMP] *", false)]
    [InlineData(MailProtocol.Sieve, "NO \"Authentication Error\"", "NO \"Authentication failed.\"", true)]
    [InlineData(MailProtocol.Sieve, "NO \"no\"", "NO \"no\"", true)]
    [InlineData(MailProtocol.Sieve, "NO (ENCRYPT-NEEDED) \"no\"", "NO (TRYLATER) *", false)]
    [InlineData(MailProtocol.Submission, "535 5.7.8 no", "535 *", true)]
    [InlineData(MailProtocol.Submission, "534 5.7.9 Use another password", "534 5.7.9 Use another password", true)]
    [InlineData(MailProtocol.Submission, "538 5.7.11 no", "454 *", false)]
    public async Task The_code_of_the_stores_answer_tells_a_wrong_password(MailProtocol protocol, string answer, string heard, bool isCounted)
    {
        var store = await StartAsync(protocol);
        foreach (var password in new[] { "one", "two" })
        {
            var client = await _rig.SendLoginAsync(protocol, password);
            await (await AwaitPasswordAsync(store, protocol)).SendLineAsync(answer);
            await client.ExpectAsync(heard);
        }

        Assert.Equal(isCounted, await IsThrottledAsync());
        var isWrongPassword = isCounted && heard != answer;
        Assert.Equal(isWrongPassword, _rig.Log.Entries.Any(entry => entry.Text.Contains("bad_credentials", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(StoreLoginMethod.Master, "", true, "UNAVAILABLE")]
    [InlineData(StoreLoginMethod.Common, "", true, "UNAVAILABLE")]
    [InlineData(StoreLoginMethod.Password, "master", true, "UNAVAILABLE")]
    [InlineData(StoreLoginMethod.Password, "", true, "UNAVAILABLE")]
    [InlineData(StoreLoginMethod.Password, "mine", false, "AUTHENTICATIONFAILED")]
    public async Task Only_the_clients_own_unchecked_password_can_be_wrong(StoreLoginMethod method, string forStore, bool isChecked, string code)
    {
        (_rig.Stores.Login, _options.HttpAuth.ChecksPasswords) = (method, isChecked);
        _headers.Add($"Auth-Pass: {forStore}");
        var store = await StartAsync(MailProtocol.Imap);
        var client = await _rig.SendLoginAsync(MailProtocol.Imap, "mine");
        await (await AwaitPasswordAsync(store, MailProtocol.Imap)).SendLineAsync(Wrong);
        await client.ExpectAsync($"a NO [{code}] *");
    }

    [Theory]
    [InlineData(StoreLoginMethod.External, "")]
    [InlineData(StoreLoginMethod.Master, "")]
    [InlineData(StoreLoginMethod.Master, "mine")]
    [InlineData(StoreLoginMethod.Common, "")]
    [InlineData(StoreLoginMethod.Password, "master")]
    public async Task A_password_that_the_store_would_not_get_opens_nothing(StoreLoginMethod method, string forStore)
    {
        _rig.Stores.Login = method;
        _headers.Add($"Auth-Pass: {forStore}");
        await StartAsync(MailProtocol.Imap);
        await (await _rig.SendLoginAsync(MailProtocol.Imap, "mine")).ExpectAsync("a NO [UNAVAILABLE] *");
        Assert.Contains(_rig.Log.Entries, entry => entry.Text.Contains(CredentialCheck.NobodyChecks, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(SubmissionMode.Relay, "store-1", false, "454 *")]
    [InlineData(SubmissionMode.Splice, "store-2", false, "454 *")]
    [InlineData(SubmissionMode.Relay, "store-1", true, "235 *")]
    [InlineData(SubmissionMode.Splice, "store-2", true, "235 *")]
    public async Task The_proxy_relays_only_for_a_checked_password(SubmissionMode mode, string store, bool isChecked, string reply)
    {
        (_rig.Submission.Mode, _options.HttpAuth.ChecksPasswords) = (mode, isChecked);
        _rig.Router.AddStore("store-2", login: null, submission: false);
        _rig.Router.Pin("alice@example.org", store);
        await StartAsync(MailProtocol.Submission);
        await (await _rig.SendLoginAsync(MailProtocol.Submission, "any")).ExpectAsync(reply);
    }

    [Fact]
    public async Task Guesses_count_while_the_store_thinks_and_after_the_guesser_has_left()
    {
        var store = await StartAsync(MailProtocol.Imap);
        var atStore = new List<DialogueClient>();
        foreach (var password in new[] { "one", "two" })
        {
            var client = await _rig.SendLoginAsync(MailProtocol.Imap, password);
            atStore.Add(await AwaitPasswordAsync(store, MailProtocol.Imap));
            client.Connection.Abort();
        }

        await Eventually.TrueAsync(() => _rig.Node.Deadlines.Snapshot().Count(deadline => deadline.IsHalfClosed) == 2);
        Assert.True(await IsThrottledAsync());
        await Task.WhenAll(atStore.Select(proxy => proxy.SendLineAsync(Wrong)));
        await Eventually.TrueAsync(() => _rig.Node.Deadlines.Snapshot().Length == 0);
        Assert.True(await IsThrottledAsync());
    }

    [Theory]
    [InlineData(false, "454 *")]
    [InlineData(true, "235 *")]
    public async Task Without_a_route_only_a_checked_password_falls_back_to_the_relay(bool isChecked, string reply)
    {
        _options.HttpAuth.ChecksPasswords = isChecked;
        await StartAsync(MailProtocol.Submission);
        _rig.Router.Pin("alice@example.org", "no-such-store");
        await (await _rig.SendLoginAsync(MailProtocol.Submission, "any")).ExpectAsync(reply);
    }

    private static async Task<DialogueClient> AwaitPasswordAsync(ScriptedStore store, MailProtocol protocol)
    {
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync(protocol switch
        {
            MailProtocol.Imap => "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store",
            MailProtocol.Pop3 => "+OK store",
            MailProtocol.Sieve => "\"IMPLEMENTATION\" \"store\"\r\n\"SASL\" \"PLAIN\"\r\nOK",
            _ => "220 store",
        });
        while ((await proxy.ReadLineAsync())!.Split(' ')[0] is ("EHLO" or "CAPA" or "USER") and var verb)
        {
            await proxy.SendLineAsync(verb switch { "EHLO" => "250-store\r\n250 AUTH PLAIN", "CAPA" => "-ERR", _ => "+OK" });
        }

        return proxy;
    }

    private async Task<ScriptedStore> StartAsync(MailProtocol protocol)
    {
        _rig.Users = _directory = UserDirectoryFactory.Create(_options, NullLoggerFactory.Instance, _rig.Time);
        await _directory.StartAsync(CancellationToken.None);
        return await _rig.StoreAsync("store-1", protocol switch { MailProtocol.Imap => 143, MailProtocol.Pop3 => 110, MailProtocol.Sieve => 4190, _ => 587 });
    }

    private async Task<bool> IsThrottledAsync()
    {
        using var secret = new Secret("three"u8.ToArray());
        var request = new AuthenticationRequest("alice@example.org", "", secret, "PLAIN", "imap", new(System.Net.IPAddress.Loopback, 1), true);
        return (await _directory!.AuthenticateAsync(request, CancellationToken.None)).Outcome == AuthenticationOutcome.Throttled;
    }
}
