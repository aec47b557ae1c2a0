using System.Net.Sockets;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>Many ClientHellos reach one reactor at the same moment.</summary>
public abstract class HandshakeQueueSuite(bool mayRing) : TransportSuite(time => LinuxTransports.Create(time, mayRing, reactors: 1))
{
    private const int Clients = 100;

    [Fact]
    public Task Other_work_is_done_between_the_handshakes_of_a_storm() => StormAsync(
        _ => { },
        async storm =>
        {
            Assert.InRange(storm.AnsweredAtFirst, 1, Clients / 2);
            Assert.All(await Task.WhenAll(storm.Clients.Select(IsAnsweredAsync)), Assert.True);
        });

    [Fact]
    public Task A_client_that_leaves_the_queue_costs_no_handshake() => StormAsync(
        clients => clients.ForEach(client => client.Shutdown(SocketShutdown.Send)),
        async storm =>
        {
            Assert.DoesNotContain(TlsOutcome.Done, await Task.WhenAll(storm.Handshakes).WaitAsync(Patience));
            Assert.InRange(storm.Clients.Count(client => client.Available > 0), 1, Clients / 2);
        });

    [Fact]
    public async Task Handshakes_that_wait_can_be_cancelled()
    {
        using var stop = new CancellationTokenSource();
        await StormAsync(
            _ => stop.Cancel(),
            async storm => Assert.All(await Task.WhenAll(storm.Handshakes).WaitAsync(Patience), outcome => Assert.Equal(TlsOutcome.Aborted, outcome)),
            stop.Token);
    }

    private static async Task<bool> IsAnsweredAsync(Socket client)
    {
        var recordType = new byte[1];
        return await client.ReceiveAsync(recordType).WaitAsync(Patience) == 1 && recordType[0] == 22;
    }

    /// <param name="meanwhile">Runs on the reactor, as soon as that has time after the first answer.</param>
    private async Task StormAsync(Action<List<Socket>> meanwhile, Func<Storm, Task> check, CancellationToken stop = default)
    {
        await using var listener = await Transport.BindAsync(NewEndPoint, stop);
        var settings = Authority.ServerSettings();
        var (clients, accepted) = (new List<Socket>(), new List<LinuxConnection>());
        try
        {
            while (clients.Count < Clients)
            {
                clients.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                await clients[^1].ConnectAsync(listener.EndPoint, stop);
                accepted.Add((LinuxConnection)(await listener.AcceptAsync(stop))!);
            }

            var reactor = accepted[0].Reactor;
            var handshakes = accepted.ConvertAll(connection => connection.Tls.BecomeServerAsync(settings, stop).AsTask());
            var first = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            await reactor.RunAsync(() =>
            {
                clients.ForEach(client => client.Send(RawHello.Of(0x0303, RawHello.ForEcdsa)));
                reactor.Post(Look, null);
            });
            await check(new(clients, handshakes, await first.Task.WaitAsync(Patience, CancellationToken.None)));

            void Look(object? state)
            {
                if (clients.Count(client => client.Available > 0) is > 0 and var answered)
                {
                    meanwhile(clients);
                    first.SetResult(answered);
                    return;
                }

                reactor.Post(Look, null);
            }
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
            accepted.ForEach(connection => connection.Abort());
        }
    }

    private sealed record Storm(List<Socket> Clients, List<Task<TlsOutcome>> Handshakes, int AnsweredAtFirst);
}
