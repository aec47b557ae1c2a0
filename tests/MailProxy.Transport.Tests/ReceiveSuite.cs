using System.Buffers;
using System.Text;
using MailProxy.Testing;
using MailProxy.Transport.Connections;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>Tests receiving directly into the caller's memory, as the HTTP code does, alternating with reads from the Input pipe.</summary>
public abstract class ReceiveSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    [Fact]
    public async Task A_small_target_gets_what_a_read_left_over_piece_by_piece()
    {
        var (client, server) = await PairAsync();
        await client.SendAsync("abcdefgh");
        var input = server.Connection.Transport.Input;
        input.AdvanceTo((await input.ReadAsync()).Buffer.Start);
        Assert.Equal("abc", await ReceiveAsync(server, 3));
        Assert.Equal("defgh", await ReceiveAsync(server, 100));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Reads_and_receives_in_any_order_lose_and_swap_nothing(int seed)
    {
        var random = new Random(seed);
        var (client, server) = await PairAsync();
        var sent = new byte[300_000];
        random.NextBytes(sent);
        var sending = SendInPiecesAsync(client, sent, new Random(seed));
        using var received = new MemoryStream();
        while (received.Length < sent.Length)
        {
            // On the connection's own thread, octets go directly to the target.
            await server.Connection.ReturnHomeAsync();
            if (random.Next(2) == 0)
            {
                var buffer = new byte[random.Next(3) == 0 ? 0 : random.Next(1, 20_000)];
                var receiving = server.Connection.Features.Get<IReceiveFeature>()!.ReceiveAsync(buffer, CancellationToken.None);
                received.Write(buffer, 0, await receiving.AsTask().WaitAsync(Patience));
                continue;
            }

            var input = server.Connection.Transport.Input;
            var result = await input.ReadAsync().AsTask().WaitAsync(Patience);
            var taken = result.Buffer.Slice(0, random.NextInt64(result.Buffer.Length + 1));
            received.Write(taken.ToArray());
            input.AdvanceTo(taken.End);
        }

        await sending;
        Assert.Equal(sent, received.ToArray());
    }

    [Fact]
    public async Task An_empty_target_waits_for_data_and_takes_none()
    {
        var (client, server) = await PairAsync();
        await server.Connection.ReturnHomeAsync();
        var waiting = ReceiveAsync(server, 0);
        Assert.False(waiting.IsCompleted);
        await client.SendAsync("abc");
        Assert.Equal("", await waiting);
        Assert.Equal("abc", await ReceiveAsync(server, 100));
    }

    [Fact]
    public async Task A_read_of_the_stream_continues_on_the_connections_thread()
    {
        var (client, server) = await PairAsync();
        await server.Connection.LeaveHomeAsync();
        var home = server.Connection.Features.Get<IHomeThreadFeature>()!;
        var isAtHome = server.Connection.AsStream().ReadAsync(new byte[10]).AsTask()
            .ContinueWith(_ => home.IsCurrent, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        await client.SendAsync("abc");
        Assert.True(await isAtHome.WaitAsync(Patience));
    }

    [Fact]
    public async Task The_end_is_noticed_by_the_next_receive()
    {
        var (client, server) = await PairAsync();
        await client.SendAsync("last");
        Assert.Equal("last", await ReceiveAsync(server, 100));
        await client.DisposeAsync();
        Assert.Equal("", await ReceiveAsync(server, 100));
    }

    [Fact]
    public async Task A_write_that_waits_for_room_ends_with_the_connection()
    {
        var (client, _) = await PairAsync();

        // Far more than the buffers of a connection hold. The write cannot end, however long it is given to fill them.
        var writing = client.Connection.Transport.Output.WriteAsync(new byte[32 << 20]).AsTask();
        await Pace.PauseAsync(300);
        Assert.False(writing.IsCompleted);

        // The peer never reads, so advance the clock until the timeout for sending the remaining data expires.
        var disposing = client.Connection.DisposeAsync().AsTask();
        await Eventually.TrueAsync(() => disposing.IsCompleted, between: () => Time.Advance(TimeSpan.FromSeconds(1)));

        await Assert.ThrowsAnyAsync<Exception>(() => writing.WaitAsync(Patience));
        Assert.True(writing.IsCompleted);
    }

    private static async Task SendInPiecesAsync(DialogueClient client, byte[] octets, Random random)
    {
        for (var at = 0; at < octets.Length;)
        {
            var length = Math.Min(random.Next(1, 40_000), octets.Length - at);
            await client.Connection.Transport.Output.WriteAsync(octets.AsMemory(at, length)).AsTask().WaitAsync(Patience);
            at += length;
        }
    }

    private static async Task<string> ReceiveAsync(DialogueClient peer, int octets)
    {
        var buffer = new byte[octets];
        var length = await peer.Connection.Features.Get<IReceiveFeature>()!.ReceiveAsync(buffer, CancellationToken.None).AsTask().WaitAsync(Patience);
        return Encoding.ASCII.GetString(buffer, 0, length);
    }
}
