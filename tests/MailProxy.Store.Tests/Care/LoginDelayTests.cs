using MailProxy.Store.Access;
using MailProxy.Store.Pop3;
using MailProxy.Store.Tests.Pop3;
using MailProxy.Store.Tests.Serving;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class LoginDelayTests : Pop3ServerFixture
{
    private const string Quit = "C: QUIT\nS: +OK *\n";

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task An_early_login_is_refused_and_does_not_make_the_wait_longer()
    {
        var server = Limited(EarlyLogin.Refuse);
        await PlayAsync(server, LogIn + "C: CAPA\nS: +OK\nS: UIDL\nS: TOP\nS: RESP-CODES\nS: AUTH-RESP-CODE\nS: PIPELINING\nS: LOGIN-DELAY 60\nS: .\n" + Quit);
        _time.Advance(TimeSpan.FromSeconds(59));
        await PlayAsync(server, "C: AUTH EXTERNAL YWxpY2VAZXhhbXBsZS5vcmc=\nS: -ERR [LOGIN-DELAY] *\n" + Quit);
        _time.Advance(TimeSpan.FromSeconds(1));
        await PlayAsync(server, LogIn + Quit);
    }

    [Fact]
    public async Task An_early_login_can_see_what_was_known()
    {
        var server = Limited(EarlyLogin.Stale);
        await Store.DeliverAsync(First, Alice);
        await Store.DeliverAsync(Second, Alice);
        await PlayAsync(server, LogIn + "C: STAT\nS: +OK 2 *\nC: DELE 1\nS: +OK *\n" + Quit);
        await Store.DeliverAsync(First, Alice);
        await PlayAsync(server, LogIn + "C: STAT\nS: +OK 1 *\nC: TOP 1 0\nS: +OK\nS: Subject: two\nS: \nS: .\nC: DELE 1\nS: +OK *\n" + Quit);
        await PlayAsync(server, LogIn + "C: STAT\nS: +OK 0 0\n" + Quit);
        _time.Advance(TimeSpan.FromMinutes(1));
        await PlayAsync(server, LogIn + $"C: STAT\nS: +OK 1 {First.Length}\n" + Quit);
    }

    private static async Task PlayAsync(Pop3Server server, string script)
    {
        await using var dialogue = await Dialogue.WithTlsAsync(server.ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync("S: +OK *\n" + script);
        await dialogue.Served;
    }

    private Pop3Server Limited(EarlyLogin early) => new(
        Store.Engine, new StoreAccess(new AccessOptions { TrustedClients = { "proxy-1" } }),
        new() { HostName = "store.test", Logins = new() { LoginDelay = TimeSpan.FromMinutes(1), EarlyLogin = early } }, NullLogger.Instance, _time);
}
