using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

public sealed class RestartWaitTests : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly ProxyRig _rig = new(RigTransport.Memory);

    public RestartWaitTests() => _rig.Router.HealthOf("store-1").Listing.Listed(announcesStops: true);

    public ValueTask DisposeAsync() => _rig.DisposeAsync();

    [Fact]
    public async Task A_login_waits_for_a_store_that_has_stopped_in_order()
    {
        LeaveConsul();
        var client = await _rig.SendLoginAsync(MailProtocol.Imap);
        await _rig.Time.PassDelayAsync(Pause);
        await Eventually.TrueAsync(() => _rig.Time.Timers.Has(Pause));
        var store = await _rig.StoreAsync("store-1", 143);

        await ServeAfterPauseAsync(store, client);
    }

    [Theory, InlineData(""), InlineData("* BYE [UNAVAILABLE] The server stops.\r\n")]
    public async Task The_news_of_the_stop_may_come_after_the_failure(string goodbye)
    {
        var store = await _rig.StoreAsync("store-1", 143);
        var client = await _rig.SendLoginAsync(MailProtocol.Imap);
        var stopping = await store.AcceptOneAsync();
        await stopping.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await stopping.ExpectAsync("L AUTHENTICATE PLAIN *");
        await stopping.SendAsync(goodbye);
        await stopping.DisposeAsync();
        await Eventually.TrueAsync(() => _rig.Time.Timers.Has(Pause));
        LeaveConsul();

        await ServeAfterPauseAsync(store, client);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_login_fails_after_a_crash_or_a_long_stop(bool hasStopped)
    {
        if (hasStopped)
        {
            LeaveConsul();
            _rig.Time.Advance(_rig.Limits.Hold);
        }

        var client = await _rig.SendLoginAsync(MailProtocol.Imap);
        await _rig.Time.PassDelayAsync(Pause);

        await client.ExpectAsync("a NO [UNAVAILABLE] *");
    }

    private void LeaveConsul() => _rig.Router.HealthOf("store-1").Listing.Missing(_rig.Time);

    private async Task ServeAfterPauseAsync(ScriptedStore store, DialogueClient client)
    {
        await _rig.Time.PassDelayAsync(Pause);
        await using var server = await store.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");
    }
}
