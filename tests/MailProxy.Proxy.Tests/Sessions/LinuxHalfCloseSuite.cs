using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>Only the Linux transport sees the end of a client that it does not read.</summary>
public abstract class LinuxHalfCloseSuite(RigTransport on) : HalfCloseSuite(on)
{
    private readonly RigTransport _on = on;

    [Fact]
    public async Task A_login_whose_client_may_have_given_up_ends_at_the_limit()
    {
        await using var rig = new ProxyRig(_on);
        rig.Limits.StoreLogin = rig.Limits.PreLogin = TimeSpan.FromHours(1);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await proxy.ExpectAsync("L AUTHENTICATE PLAIN *");

        // Half-close only at this point. If the FIN arrived together with the command, the proxy would see it only at its next read.
        await client.EndAsync();
        var begin = rig.Time.GetUtcNow();
        var gone = proxy.ExpectGoneAsync();
        await Eventually.TrueAsync(() => gone.IsCompleted, between: () => rig.Time.Advance(TimeSpan.FromSeconds(1)), everyMilliseconds: 20);

        await gone;
        Assert.InRange(rig.Time.GetUtcNow() - begin, rig.Limits.HalfClose, rig.Limits.StoreLogin);
    }
}
