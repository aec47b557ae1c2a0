using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Linux.Reactors;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>Many messages of TLS handshakes reach one reactor at the same moment.</summary>
public abstract class HandshakeQueueSuite(bool mayRing) : TransportSuite(time => LinuxTransports.Create(time, mayRing, reactors: 1))
{
    private const int Clients = 100;

    private static readonly byte[] Command = "a NOOP\r\n"u8.ToArray();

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_open_session_does_not_wait_for_handshakes_that_end_at_once_and_no_command_is_lost(bool clientsClose)
    {
        await using var listener = await Transport.BindAsync(NewEndPoint, default);
        var settings = Authority.ServerSettings();
        var (clients, accepted, handshakes) = (new List<HoldingStream>(), new List<LinuxConnection>(), new List<Task<TlsOutcome>>());
        using var bystander = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await bystander.ConnectAsync(listener.EndPoint);
        await using var session = (LinuxConnection)(await listener.AcceptAsync())!;

        // A read that begins on another thread ends on the thread pool, any number of rounds after its data came.
        Task heard = null!;
        await session.Reactor.RunAsync(() => heard = session.Transport.Input.ReadAsync().AsTask());
        try
        {
            while (clients.Count < Clients)
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(listener.EndPoint);
                clients.Add(new(socket));
                accepted.Add((LinuxConnection)(await listener.AcceptAsync())!);
                handshakes.Add(accepted[^1].Tls.BecomeServerAsync(settings, default).AsTask());
                await PrepareCommandAsync(clients[^1]);
            }

            var doneAtFirst = await WhenSomeAsync(
                accepted[0].Reactor,
                () =>
                {
                    clients.ForEach(client => client.Release(clientsClose));
                    bystander.Send(Command);
                },
                () => heard.IsCompleted ? accepted.Count(connection => connection.Socket.Tls is not null) : 0);
            Assert.InRange(doneAtFirst, 1, Clients / 2);
            Assert.All(await Task.WhenAll(handshakes).WaitAsync(Patience), outcome => Assert.Equal(TlsOutcome.Done, outcome));
            foreach (var connection in accepted)
            {
                var command = new byte[Command.Length];
                await connection.Transport.Input.AsStream(leaveOpen: true).ReadExactlyAsync(command).AsTask().WaitAsync(Patience);
                Assert.Equal(Command, command);
            }
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
            accepted.ForEach(connection => connection.Abort());
        }
    }

    [Fact]
    public async Task Work_that_asks_for_its_turn_is_done_in_order_with_other_work_in_between()
    {
        await using var listener = await Transport.BindAsync(NewEndPoint, default);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.EndPoint);
        await using var connection = (LinuxConnection)(await listener.AcceptAsync())!;
        var (done, logins) = (new List<int>(), new List<Task>());

        var doneAtFirst = await WhenSomeAsync(
            connection.Reactor, () => logins.AddRange(Enumerable.Range(0, 1_000).Select(LogInAsync)), () => done.Count);

        Assert.InRange(doneAtFirst, 1, 100);
        await Task.WhenAll(logins).WaitAsync(Patience);
        Assert.Equal(Enumerable.Range(0, 1_000), done);

        async Task LogInAsync(int number)
        {
            await ((ConnectionContext)connection).TakeTurnAsync();
            Assert.True(connection.Reactor.IsCurrent);
            done.Add(number);
        }
    }

    // Runs an action on the reactor, and returns the first count above zero that the reactor has time to take.
    private static async Task<int> WhenSomeAsync(Reactor reactor, Action begin, Func<int> count, Action? meanwhile = null)
    {
        var first = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        await reactor.RunAsync(() =>
        {
            begin();
            reactor.Post(Look, null);
        });
        return await first.Task.WaitAsync(Patience);

        void Look(object? state)
        {
            if (count() is > 0 and var some)
            {
                meanwhile?.Invoke();
                first.SetResult(some);
                return;
            }

            reactor.Post(Look, null);
        }
    }

    // In TLS 1.3, a client can send its first command right behind its last message of the handshake.
    private async Task PrepareCommandAsync(HoldingStream client)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(Authority.Authorities);
        await using var tls = new SslStream(client, leaveInnerStreamOpen: true);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "localhost", CertificateChainPolicy = policy })
            .WaitAsync(Patience);
        Assert.Equal(SslProtocols.Tls13, tls.SslProtocol);
        await tls.WriteAsync(Command);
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
            var answeredAtFirst = await WhenSomeAsync(
                reactor, () => clients.ForEach(client => client.Send(RawHello.Of(0x0303, RawHello.ForEcdsa))),
                () => clients.Count(client => client.Available > 0), () => meanwhile(clients));
            await check(new(clients, handshakes, answeredAtFirst));
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
            accepted.ForEach(connection => connection.Abort());
        }
    }

    private sealed record Storm(List<Socket> Clients, List<Task<TlsOutcome>> Handshakes, int AnsweredAtFirst);

    /// <summary>Sends the ClientHello, and keeps back all that follows.</summary>
    private sealed class HoldingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private List<byte>? _held;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_held is null)
            {
                _held = [];
                return base.WriteAsync(buffer, cancellationToken);
            }

            _held.AddRange(buffer.Span);
            return ValueTask.CompletedTask;
        }

        public void Release(bool isEnd)
        {
            Socket.Send([.. _held!]);
            if (isEnd)
            {
                Socket.Shutdown(SocketShutdown.Send);
            }
        }
    }
}
