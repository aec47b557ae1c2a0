using System.Collections.Frozen;
using MailProxy.Directory;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>Which answers of a server after its greeting count against the server, and which do not.</summary>
public sealed class FaultyServiceTests : IAsyncDisposable
{
    private const string Hang = "(hang)";
    private const string Close = "(close)";
    private const string Busy = "L NO [UNAVAILABLE] Internal error occurred.";

    private readonly ProxyRig _rig = new(RigTransport.Memory) { Users = new Anybody() };
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(1));
    private readonly StoreNode _store;
    private readonly List<DialogueClient> _hung = [];
    private ScriptedStore? _server;

    public FaultyServiceTests()
    {
        _rig.Router.AddStore("store-1", login: null);
        _rig.Stores.Login = StoreLoginMethod.Master;
        _rig.Router.KeepOnFirstServer("store-1");
        _rig.Stores.Health.SilentUsers = 2;

        // The scripted server would take a probe's connection for that of a login.
        _rig.Stores.Health.ProbeEvery = TimeSpan.FromMinutes(10);
        _store = _rig.Router.Route("anybody", "store-1").Store!;

        // A delivery that hangs has its server probed, unless a test is planned already.
        var anHour = 3600 * _rig.Time.TimestampFrequency;
        Assert.NotNull(_store.Candidates[0].For(StoreService.Lmtp)!.PlanTest(_rig.Time.GetTimestamp(), anHour, pause: 0));
    }

    [Theory]
    [InlineData(StoreService.Imap, Busy, true)]
    [InlineData(StoreService.Imap, "* BYE Internal error occurred.", true)]
    [InlineData(StoreService.Imap, Hang, true)]
    [InlineData(StoreService.Imap, Close, true)]
    [InlineData(StoreService.Imap, "L NO [AUTHENTICATIONFAILED] Authentication failed.", false)]
    [InlineData(StoreService.Imap, "L NO [LIMIT] Too many connections.", false)]
    [InlineData(StoreService.Imap, "L NO [OVERQUOTA] Full.", false)]
    [InlineData(StoreService.Pop3, "-ERR [SYS/TEMP] Internal error occurred.", true)]
    [InlineData(StoreService.Pop3, Hang, true)]
    [InlineData(StoreService.Pop3, Close, true)]
    [InlineData(StoreService.Pop3, "-ERR [AUTH] Authentication failed.", false)]
    [InlineData(StoreService.Pop3, "-ERR [IN-USE] Mailbox is locked.", false)]
    [InlineData(StoreService.Sieve, "NO (TRYLATER) \"Internal error occurred.\"", true)]
    [InlineData(StoreService.Sieve, Hang, true)]
    [InlineData(StoreService.Sieve, Close, true)]
    [InlineData(StoreService.Sieve, "NO \"Authentication failed.\"", false)]
    [InlineData(StoreService.Lmtp, "451 4.2.0 Internal error occurred.", true)]
    [InlineData(StoreService.Lmtp, Hang, true)]
    [InlineData(StoreService.Lmtp, Close, true)]
    [InlineData(StoreService.Lmtp, "RCPT 451 4.3.0 Temporary internal error", true)]
    [InlineData(StoreService.Lmtp, "RCPT " + Hang, true)]
    [InlineData(StoreService.Imap, "L NO [UNAVAILABLE] Maximum number of connections from user+IP exceeded", false)]
    [InlineData(StoreService.Lmtp, "RCPT 450 4.1.8 Sender address rejected: Domain not found", false)]
    [InlineData(StoreService.Lmtp, "RCPT 451 4.3.0 Too many concurrent deliveries for user", false)]
    [InlineData(StoreService.Lmtp, "452 4.2.2 Quota exceeded", false)]
    [InlineData(StoreService.Lmtp, "RCPT 550 5.1.1 No such user", false)]
    public async Task Only_an_outage_counts_against_a_service(StoreService service, string answer, bool isFaulty)
    {
        await FailAsync(service, answer, "a", "b");
        Assert.Equal(isFaulty, IsSuspect(service));
        Assert.Equal(isFaulty && answer.EndsWith(Hang, StringComparison.Ordinal), WorkOf(service) is { Timeouts: > 0, Errors: 0 });
    }

    [Theory]
    [InlineData(StoreService.Imap, Busy)]
    [InlineData(StoreService.Lmtp, "RCPT 451 4.3.0 Temporary internal error")]
    public async Task Failures_for_names_that_anybody_can_make_up_are_no_fault(StoreService service, string answer)
    {
        _rig.Users = new Anybody(isListed: false);
        _rig.Stores.Login = StoreLoginMethod.Password;
        await Only_an_outage_counts_against_a_service(service, answer, isFaulty: false);
    }

    [Fact]
    public async Task One_broken_mailbox_is_no_fault_of_the_server()
    {
        await FailAsync(StoreService.Imap, Busy, "a", "a", "a");
        Assert.False(IsSuspect(StoreService.Imap));
    }

    [Fact]
    public async Task Logins_that_hang_while_others_are_served_are_no_fault()
    {
        await TryAsync(StoreService.Imap, Hang, "a");
        await TryAsync(StoreService.Imap, Hang, "b");
        Pass(1);
        WorkOf(StoreService.Imap).Served(_rig.Time.GetTimestamp());
        Pass(25);
        Assert.False(IsSuspect(StoreService.Imap));
    }

    [Fact]
    public async Task One_stored_message_clears_the_server()
    {
        await FailAsync(StoreService.Lmtp, "451 4.2.0 Internal error occurred.", "a", "b");
        Assert.True(IsSuspect(StoreService.Lmtp));
        await TryAsync(StoreService.Lmtp, "250 2.0.0 Saved", "d");
        Assert.False(IsSuspect(StoreService.Lmtp));
    }

    [Theory]
    [InlineData("L OK [CAPABILITY IMAP4rev1] Logged in", true)]
    [InlineData(Busy, false)]
    public async Task A_standby_is_tried_by_a_login_that_opens_no_mailbox(string answer, bool isAccepted)
    {
        await _rig.ConnectAsync(MailProtocol.Pop3);
        var standby = await _rig.StoreAsync("store-1", 143);
        var trial = _rig.Node.Health.Trial!.AcceptsAsync(_store, StoreService.Imap, "a@example.org", _patience.Token);
        var server = await standby.AcceptOneAsync();
        await server.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await server.ExpectAsync("L AUTHENTICATE PLAIN *");
        await server.SendLineAsync(answer);
        Assert.Equal(isAccepted, await trial);
    }

    [Theory]
    [InlineData("250 2.1.5 OK", true)]
    [InlineData("451 4.3.0 Temporary internal error", false)]
    public async Task A_standby_is_tried_by_a_recipient_without_a_message(string answer, bool isAccepted)
    {
        await _rig.ConnectAsync(MailProtocol.Pop3);
        var standby = await _rig.StoreAsync("store-1", _store.Ports[StoreService.Lmtp]);
        var trial = _rig.Node.Health.Trial!.AcceptsAsync(_store, StoreService.Lmtp, "a@example.org", _patience.Token);
        var server = await standby.AcceptOneAsync();
        foreach (var (reply, next) in new[] { ("220 store", "LHLO *"), ("250 store", "MAIL FROM:<>"), ("250 OK", "RCPT TO:<a@example.org>") })
        {
            await server.SendLineAsync(reply);
            await server.ExpectAsync(next);
        }

        await server.SendLineAsync(answer);
        Assert.Equal(isAccepted, await trial);
    }

    public async ValueTask DisposeAsync()
    {
        _hung.ForEach(end => end.Connection.Abort());
        _patience.Dispose();
        await _rig.DisposeAsync();
    }

    private ServiceRecord WorkOf(StoreService service) => _store.Candidates[0].For(service)!.Work;

    private bool IsSuspect(StoreService service) => WorkOf(service).IsSuspect(_rig.Stores.Health, _rig.Time);

    // The users try one after the other, 6 s apart. If the server hangs, they all wait at the same time.
    private async Task FailAsync(StoreService service, string answer, params string[] users)
    {
        var isHung = answer.EndsWith(Hang, StringComparison.Ordinal);
        foreach (var user in users)
        {
            Pass(isHung ? 0 : 6);
            await TryAsync(service, answer, user);
        }

        // A delivery starts its timer a moment after the server has got the message, so the clock goes on until the proxy has noticed.
        Pass(isHung ? 21 : 0);
        await Eventually.TrueAsync(() => !isHung || IsSuspect(service), between: () => Pass(1));

        Pass(1);
    }

    private void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _rig.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private async Task TryAsync(StoreService service, string answer, string user)
    {
        _server ??= await _rig.StoreAsync("store-1", _store.Ports[service]);
        var plain = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"\0{user}@example.org\0secret"));
        var (protocol, commands, greeting, asked, end) = service switch
        {
            StoreService.Imap => (MailProtocol.Imap, $"a LOGIN {user}@example.org secret", "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store", "L *", "a NO *"),
            StoreService.Pop3 => (MailProtocol.Pop3, $"AUTH PLAIN {plain}", "+OK store", "AUTH *", "-ERR *"),
            StoreService.Sieve => (MailProtocol.Sieve, $"AUTHENTICATE \"PLAIN\" \"{plain}\"", "\"SASL\" \"PLAIN\"\r\nOK", "AUTHENTICATE *", "NO *"),
            _ => (MailProtocol.Lmtp, $"LHLO mx.example.org\r\nMAIL FROM:<me@example.net>\r\nRCPT TO:<{user}@example.org>", "", "", ""),
        };
        var client = await _rig.ConnectAsync(protocol);
        await client.SendLineAsync(commands);
        var server = await (service == StoreService.Lmtp ? _server.AcceptLmtpAsync() : _server.AcceptOneAsync());
        if (service != StoreService.Lmtp)
        {
            await server.SendLineAsync(greeting);
            await server.ExpectAsync(asked);
        }
        else if (answer.StartsWith("RCPT ", StringComparison.Ordinal))
        {
            await server.ExpectAsync("RCPT *");
            answer = answer[5..];
            end = answer[0] + "* *.*.* *";
        }
        else
        {
            await server.TakeRecipientAsync($"{user}@example.org");
            await client.SendLineAsync("DATA");
            await client.ExpectUntilAsync("354 *");
            await client.SendAsync("Subject: test\r\n\r\n.\r\n");
            await server.TakeDataAsync();
            end = "* *";
        }

        if (answer == Hang)
        {
            _hung.AddRange(client, server);
            return;
        }

        await (answer == Close ? Task.CompletedTask : server.SendLineAsync(answer));
        await server.DisposeAsync();
        if (answer == Close && service != StoreService.Lmtp)
        {
            // The proxy tries the login again for 5 s, because the server may have died.
            await _rig.Time.PassDelayAsync(TimeSpan.FromSeconds(1));
            server = await _server.AcceptOneAsync();
            await server.SendLineAsync(greeting);
            await server.ExpectAsync(asked);
            _rig.Time.Advance(TimeSpan.FromSeconds(5));
            await server.DisposeAsync();
        }

        await client.ExpectUntilAsync(end);
    }

    private sealed class Anybody(bool isListed = true) : IUserDirectory
    {
        public string? Unreadiness => null;

        public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
            ValueTask.FromResult(new AuthenticationResult(AuthenticationOutcome.Authenticated, UserOf(request.AuthenticationId)) { IsUnchecked = !isListed });

        public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) =>
            ValueTask.FromResult(new LookupResult(LookupOutcome.Found, [UserOf(address)]) { IsUnlisted = !isListed });

        private static DirectoryUser UserOf(string name) => new(name, "store-1", FrozenDictionary<string, string>.Empty);
    }
}
