using MailProxy.Testing;
using MailProxy.Transport.Connections;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>A peer has closed its socket, which shows only when something is sent to it.</summary>
public abstract class LateResetSuite(bool mayRing) : TransportSuite(time => LinuxTransports.Create(time, mayRing, reactors: 1))
{
    [Fact]
    public async Task A_reset_after_the_peers_end_shows_without_a_further_read_or_write()
    {
        var (peer, own) = await PairAsync();
        var socket = Assert.IsAssignableFrom<IHalfCloseFeature>(own.Connection);
        await peer.DisposeAsync();
        await own.ExpectEndAsync();
        Assert.True(socket.MayListen);

        await own.SendLineAsync("250 too late");

        await Eventually.TrueAsync(() => !socket.MayListen, within: Patience);
    }
}
