using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Serving;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

public sealed class AcceptorTests
{
    [Fact]
    public async Task A_flood_that_never_lets_the_backlog_empty_gets_no_more_of_each_round()
    {
        using var transport = LinuxTransports.Create(TimeProvider.System, mayRing: true, reactors: 1);
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var turns = new ConcurrentQueue<int>();
        ((IInPlaceListener)listener).Serve(connection =>
        {
            turns.Enqueue(((LinuxConnection)connection).Reactor.Turn);
            connection.Abort();
            if (turns.Count < 2_000)
            {
                Connect();
            }
        });

        Connect();

        await Eventually.TrueAsync(() => turns.Count == 2_000);
        Assert.InRange(turns.CountBy(turn => turn).Max(round => round.Value), 16, 32);

        void Connect()
        {
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            client.Connect(listener.EndPoint);
        }
    }
}
