using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>A store that reads a message slowly, but never stops for too long.</summary>
public abstract class RelayPaceSuite(RigTransport on)
{
    // A store that reads 16 KiB at a time needs fifty reads for this many octets.
    private const int Filling = 800 * 1024;

    [Theory]
    [InlineData(64 * 1024, true, 451)]
    [InlineData(1, true, 250)]
    [InlineData(64 * 1024, false, 250)]
    public async Task A_slow_store_is_cut_when_other_stores_wait_for_it_too_long(int pace, bool isSeveral, int verdict)
    {
        await using var rig = new ProxyRig(on);
        rig.Limits.RelayPace = pace;

        // The timeout for the whole message is not tested here, and must not expire on a busy machine.
        rig.Limits.RelayVerdict = TimeSpan.FromHours(20);

        // A sender that is still writing must not seem to pause, which would begin the delivery again.
        rig.Relay.SenderPatience = TimeSpan.FromHours(20);

        // Only the slow store's reads advance the clock, so no other timeout can expire on a busy machine.
        async ValueTask ReadSlowlyAsync(long octets, CancellationToken stop)
        {
            await Pace.PauseAsync(5, stop);
            rig.Time.Advance(rig.Limits.RelayStall / 20);
        }

        await using var slow = new CountingStore(await rig.StoreAsync("store-1", 24)) { Brake = ReadSlowlyAsync };
        await using var quick = new CountingStore(await rig.StoreAsync("store-2", 24));
        var talk = new MailSender(await rig.ConnectAsync(MailProtocol.Lmtp), isLmtp: true, reply => reply);
        await talk.OpenAsync();
        var codes = await talk.SendAsync(isSeveral ? ["alice@example.org", "bob@example.org"] : ["alice@example.org"], "drops", Filling);
        Assert.Equal(isSeveral ? [verdict, 250] : [verdict], codes);
        Assert.Equal(verdict == 250 ? 1 : 0, slow.CopiesOf("alice@example.org", "drops"));
        Assert.Equal(isSeveral ? 1 : 0, quick.CopiesOf("bob@example.org", "drops"));
    }
}
