using System.Net;
using System.Net.Sockets;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.Reactors;
using MailProxy.Transport.Splice;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>A reactor finds data and the end of its connection at the same time.</summary>
public abstract class ResetSuite(Func<TimeProvider, LinuxTransport> create) : TransportSuite(create)
{
    [Theory]
    [InlineData(true, SpliceEnd.StoreReset)]
    [InlineData(false, SpliceEnd.StoreClosed)]
    public async Task A_reset_right_after_data_is_not_taken_for_an_orderly_end(bool isReset, SpliceEnd expected)
    {
        var (client, inside) = await PairAsync();
        using var listening = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listening.Listen();
        await using var outside = await Transport.ConnectAsync(listening.LocalEndPoint!);
        using var store = await listening.AcceptAsync();
        var splice = inside.Connection.Features.Get<ISpliceFeature>()!.SpliceAsync(
            outside, new SpliceSettings(TimeSpan.FromMinutes(30), TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(5)), CancellationToken.None);

        // After this exchange, both directions are waiting for data.
        await store.SendAsync("* OK\r\n"u8.ToArray());
        await client.ExpectAsync("\\* OK");
        using var isSent = new ManualResetEventSlim();
        ((Reactor)inside.Connection.Features.Get<IHomeThreadFeature>()!.Home).Post(_ => isSent.Wait(Patience), null);
        store.Send("* 1 FETCH (BODY[] {1000000}\r\n"u8);
        store.LingerState = new LingerOption(isReset, 0);
        store.Dispose();
        isSent.Set();
        if (!isReset)
        {
            await client.ExpectAsync("\\* 1 FETCH *");
            await client.ExpectEndAsync();
            await client.EndAsync();
        }

        Assert.Equal(expected, (await splice.WaitAsync(Patience)).End);
    }
}
