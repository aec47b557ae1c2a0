using MailProxy.Directory;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login;

/// <summary>With the provider <c>store</c>, the connection that has checked the password becomes the session.</summary>
public abstract class OneStoreLoginSuite(RigTransport on) : IAsyncLifetime
{
    private const string Alice = "alice@example.org";

    private readonly ProxyRig _rig = new(on);
    private IDirectoryProvider _directory = null!;

    public async ValueTask InitializeAsync()
    {
        _rig.Router.AddStore("store-1", login: "password", submission: true);
        _rig.Router.AddStore("store-2", login: "password");
        _directory = await _rig.UseDirectoryAsync(new() { Provider = "store", Cache = new() { Positive = TimeSpan.Zero } });
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _rig.DisposeAsync();
        await _directory.DisposeAsync();
    }

    [Theory]
    [InlineData(MailProtocol.Imap, 143, "password", "a OK *", 1)]
    [InlineData(MailProtocol.Pop3, 110, "password", "+OK*", 1)]
    [InlineData(MailProtocol.Sieve, 4190, "password", "OK*", 1)]
    [InlineData(MailProtocol.Submission, 587, "password", "235 *", 1)]
    [InlineData(MailProtocol.Pop3, 110, "master", "+OK*", 1)]
    [InlineData(MailProtocol.Imap, 143, "master", "a OK *", 2)]
    public async Task Each_client_logs_in_once_unless_the_store_asks_for_another_method(
        MailProtocol protocol, int port, string method, string welcome, int logins)
    {
        _rig.Router.AddStore("store-1", login: method, submission: true);
        var store = await PolicyStore.StartAsync(_rig, port);
        DialogueClient[] clients = [await _rig.SendLoginAsync(protocol), await _rig.SendLoginAsync(protocol)];

        foreach (var client in clients)
        {
            await client.ExpectAsync(welcome);
            await client.SendLineAsync("NOOP");
            await client.ExpectAsync("*OK*");
        }

        Assert.Equal(2, store.CommandsOf("NOOP").Length);
        Assert.Equal(2 * logins, store.Connections);
    }

    [Fact]
    public async Task The_session_ends_when_the_user_is_moved()
    {
        await PolicyStore.StartAsync(_rig, 143);
        var client = await _rig.SendLoginAsync(MailProtocol.Imap);
        await client.ExpectAsync("a OK *");

        _rig.Router.Pin(Alice, "store-2");

        await client.ExpectAsync("* BYE *");
    }

    [Fact]
    public async Task A_user_who_is_moved_during_the_check_gets_the_new_store()
    {
        var old = await PolicyStore.StartAsync(_rig, 143);
        (await PolicyStore.StartAsync(_rig, 143, "store-2")).Replies["L"] = "L OK [CAPABILITY IMAP4rev1] new store";
        old.Heard = _ => _rig.Router.Pin(Alice, "store-2");

        await (await _rig.SendLoginAsync(MailProtocol.Imap)).ExpectAsync("a OK * new store");

        await Eventually.TrueAsync(() => old.Closed == 1);
    }

    [Fact]
    public async Task Only_a_right_password_counts_towards_the_limits_which_then_close_the_connection()
    {
        _rig.Limits.LoginsPerHour = 1;
        var store = await PolicyStore.StartAsync(_rig, 143);
        store.Replies["L"] = "L NO [AUTHENTICATIONFAILED] No";
        var client = await _rig.SendLoginAsync(MailProtocol.Imap, "wrong");
        await client.ExpectAsync("a NO [AUTHENTICATIONFAILED] *");
        store.Replies.Clear();

        await client.SendLineAsync($"b LOGIN {Alice} secret");
        await client.ExpectAsync("b OK *");
        await (await _rig.SendLoginAsync(MailProtocol.Imap)).ExpectAsync("a NO [LIMIT] *");

        await Eventually.TrueAsync(() => store.Closed == 2);
    }
}
