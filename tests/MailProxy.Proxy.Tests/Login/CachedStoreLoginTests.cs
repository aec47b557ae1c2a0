using MailProxy.Directory;
using MailProxy.Proxy.Tests.Rig;
using Xunit;

namespace MailProxy.Proxy.Tests.Login;

/// <summary>The stores check the passwords, and the proxy relays users' mail, so only the cache stands for the store.</summary>
public sealed class CachedStoreLoginTests : IAsyncLifetime
{
    private readonly ProxyRig _rig = new(RigTransport.Memory);
    private IDirectoryProvider _directory = null!;
    private PolicyStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        _rig.Router.AddStore("store-1", login: "password");
        _directory = await _rig.UseDirectoryAsync(new() { Provider = "store", Store = new() { DefaultDomain = "example.org" } });
        _store = await PolicyStore.StartAsync(_rig, 143);
        Assert.True(await MaySendAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _rig.DisposeAsync();
        await _directory.DisposeAsync();
    }

    [Theory]
    [InlineData("L NO [CONTACTADMIN] Suspended")]
    [InlineData("L NO [EXPIRED] Too old")]
    [InlineData("L NO [ALERT] Unpaid")]
    [InlineData("L NO [UNAVAILABLE] Later")]
    [InlineData("L NO [ANYTHING] No")]
    public async Task The_last_good_answer_is_not_used_if_the_store_refuses(string refusal)
    {
        _rig.Time.Advance(TimeSpan.FromMinutes(2));
        _store.Replies["L"] = refusal;

        Assert.False(await MaySendAsync());
    }

    [Theory]
    [InlineData("L NO [CONTACTADMIN] Suspended", false, 1)]
    [InlineData("L NO [CONTACTADMIN] Suspended", true, 1)]
    [InlineData("L NO [CONTACTADMIN] Suspended", false, 120)]
    [InlineData("L NO [ALERT] Unpaid", false, 1)]
    [InlineData("L NO [AUTHENTICATIONFAILED] No", false, 1)]
    [InlineData("L NO [AUTHENTICATIONFAILED] No", false, 120)]
    public async Task A_refusal_by_imap_under_another_form_of_the_name_ends_sending(string refusal, bool isImapCached, int seconds)
    {
        if (isImapCached)
        {
            await (await _rig.SendLoginAsync(MailProtocol.Imap, user: "Alice")).ExpectAsync("a OK *");
        }

        _rig.Time.Advance(TimeSpan.FromSeconds(seconds));
        _store.Replies["L"] = refusal;
        await (await _rig.SendLoginAsync(MailProtocol.Imap, user: "Alice")).ExpectAsync("a NO *");
        _store.Greeting = "* BYE down";

        Assert.False(await MaySendAsync());
    }

    [Theory]
    [InlineData("L NO [AUTHENTICATIONFAILED] No")]
    [InlineData("L NO Login failed: authorization failure")]
    public async Task A_guess_does_not_take_the_last_good_answer_from_the_user(string refusal)
    {
        _rig.Time.Advance(TimeSpan.FromMinutes(2));
        _store.Replies["L"] = refusal;
        await (await _rig.SendLoginAsync(MailProtocol.Imap, "guess")).ExpectAsync("a NO *");
        _store.Greeting = "* BYE down";

        Assert.True(await MaySendAsync());
    }

    [Fact]
    public async Task A_sign_in_cookie_does_not_work_while_the_store_refuses_the_account()
    {
        using var password = new Secret("secret"u8.ToArray());
        var cookie = new AuthenticationRequest("alice@example.org", "", password, "PLAIN", "http", null, true) { IsRepeated = true };
        foreach (var reply in new[] { "NO [CONTACTADMIN] Suspended", "OK [CAPABILITY IMAP4rev1] in" })
        {
            await _directory.AuthenticateAsync(cookie, CancellationToken.None);
            _store.Replies["L"] = $"L {reply}";
            await (await _rig.SendLoginAsync(MailProtocol.Imap)).ExpectAsync($"a {reply[..2]} *");
            _rig.Time.Advance(TimeSpan.FromSeconds(10));

            var result = await _directory.AuthenticateAsync(cookie, CancellationToken.None);
            Assert.Equal(reply[..2] == "OK", result.Outcome == AuthenticationOutcome.Authenticated);
        }
    }

    private async Task<bool> MaySendAsync() => await (await _rig.SendLoginAsync(MailProtocol.Submission)).ReadLineAsync() is ['2', ..];
}
