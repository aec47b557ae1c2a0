using System.Net;
using MailProxy.Proxy.Milter;
using MailProxy.Proxy.Tests.Rig;
using Xunit;
using static MailProxy.Proxy.Tests.Relay.SlowSenders;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class SlowSenderTests
{
    [Fact]
    public async Task A_sender_who_does_not_read_holds_nothing()
    {
        const int Commands = 20_000;
        await using var rig = new ProxyRig(RigTransport.Memory);
        rig.Limits.JunkCommands = 2 * Commands;
        var store = await WatchedStore.StartAsync(rig, "store-1");
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        var sending = client.SendAsync(string.Concat(Enumerable.Repeat("VRFY a\r\n", Commands)) + "NOOP\r\n");
        await client.ExpectAsync("252 *");
        await rig.PauseAsync(store);
        await client.ExpectUntilAsync("250 *");
        await sending;
        await client.FinishAsync();
        Assert.Single(store.Copies);
    }

    [Fact]
    public async Task A_few_addresses_cannot_take_the_whole_spool()
    {
        const int Quarter = 1024 * 1024;
        await using var rig = new ProxyRig(RigTransport.Memory);
        await rig.ConnectAsync(MailProtocol.Mx);
        (rig.Milter.SpoolSize, rig.Milter.SpoolSizePerAddress) = (4 * Quarter, Quarter);
        var room = new SpoolRoom();
        using var first = await KeepAsync("2001:db8::1", Quarter);
        await Assert.ThrowsAsync<SpoolFullException>(() => KeepAsync("2001:db8::2", 100_000));
        using var second = await KeepAsync("192.0.2.2", Quarter);
        using var third = await KeepAsync("192.0.2.3", Quarter);
        await Assert.ThrowsAsync<SpoolFullException>(() => KeepAsync("192.0.2.4", Quarter));
        using var small = await KeepAsync("192.0.2.5", 60_000);
        await first.DisposeAsync();
        using var fourth = await KeepAsync("192.0.2.4", Quarter);

        async Task<MessageSpool> KeepAsync(string address, int octets)
        {
            var spool = room.NewSpool(new IPEndPoint(IPAddress.Parse(address), 25), rig.Settings!);
            await spool.AppendAsync(new byte[octets]);
            return spool;
        }
    }
}
