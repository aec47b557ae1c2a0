using System.Net;
using System.Net.Sockets;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.IoUring;
using MailProxy.Transport.Linux.Native;
using MailProxy.Transport.Linux.Reactors;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests.Linux.IoUring;

public sealed class RingQueueTests
{
    // More sessions than a ring can hold. It has room for 1,024 submissions, and has 128 buffers.
    private const int Sessions = 1_500;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task More_requests_and_completions_than_the_ring_has_room_for_in_a_turn()
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        Assert.SkipUnless(LinuxSupport.RingProblem is null, LinuxSupport.RingProblem ?? "");
        using var transport = new LinuxTransport(reactors: 1);
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var clients = new List<Socket>();
        var connections = new List<ConnectionContext>();
        for (var i = 0; i < Sessions; i++)
        {
            var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            clients.Add(client);
            await client.ConnectAsync(listener.EndPoint);
            connections.Add((await listener.AcceptAsync())!);
        }

        var reactor = (Reactor)connections[0].Features.Get<IHomeThreadFeature>()!.Home;
        var reads = await OnAsync(reactor, () => connections.ConvertAll(connection => connection.Transport.Input.ReadAsync().AsTask()));
        await OnAsync(reactor, () =>
        {
            // The reactor's thread is blocked here, so all the data arrives in the same iteration of its loop.
            clients.ForEach(client => client.Send("octets"u8));
            return true;
        });

        foreach (var read in await Task.WhenAll(reads).WaitAsync(Patience))
        {
            Assert.Equal("octets"u8, read.Buffer.FirstSpan);
        }

        await OnAsync(reactor, () =>
        {
            connections.ForEach(connection => connection.Abort());
            return true;
        });
        foreach (var client in clients)
        {
            Assert.Equal(
                SocketError.ConnectionReset,
                (await Assert.ThrowsAsync<SocketException>(() => client.ReceiveAsync(new byte[1]).WaitAsync(Patience))).SocketErrorCode);
            client.Dispose();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Using_a_disposed_transport_fails(bool mayRing)
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        var transport = new LinuxTransport(reactors: 1, mayRing: mayRing);
        var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var connection = await transport.ConnectAsync(listener.EndPoint);
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.EndPoint);
        await listener.AcceptAsync();
        await listener.AcceptAsync();
        transport.Dispose();
        Assert.Equal(
            SocketError.ConnectionReset,
            (await Assert.ThrowsAsync<SocketException>(() => client.ReceiveAsync(new byte[1]).WaitAsync(Patience))).SocketErrorCode);
        await Assert.ThrowsAsync<SocketException>(() => transport.ConnectAsync(listener.EndPoint).AsTask().WaitAsync(Patience));
        await Assert.ThrowsAsync<ConnectionAbortedException>(() => connection.Transport.Output.WriteAsync("late"u8.ToArray()).AsTask().WaitAsync(Patience));
        await connection.DisposeAsync();
    }

    [Theory]
    [InlineData(Errno.NotPermitted, "io_uring is forbidden (sysctl kernel.io_uring_disabled, or the seccomp policy of a container).")]
    [InlineData(22, "MailProxy needs the io_uring features of Linux 6.1 (errno 22).")]
    public void A_missing_io_uring_is_explained_to_the_operator(int errno, string expected) => Assert.Equal(expected, RingQueue.Explain(errno));

    private static async Task<T> OnAsync<T>(Reactor reactor, Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        reactor.Post(_ => done.SetResult(work()), null);
        return await done.Task.WaitAsync(Patience);
    }
}
