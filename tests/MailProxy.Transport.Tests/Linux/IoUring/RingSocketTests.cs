using System.Globalization;
using System.Text;
using MailProxy.Testing;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.Reactors;
using MailProxy.Transport.Splice;
using Xunit;

namespace MailProxy.Transport.Tests.Linux.IoUring;

/// <summary>A small piece of data counts as sent once it is passed to io_uring, even if the peer does not read.</summary>
public sealed class RingSocketTests() : TransportSuite(LinuxTransports.Create)
{
    private const int PieceSize = 4_000;

    // Enough reactor iterations for a piece to pass the proxy and for the kernel to respond.
    private const int Turns = 4;

    // The number of reactor iterations that the test triggers. A busy loop would run thousands more in the same time.
    private const int MostTurns = 200;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slow_reader_gets_all_data_in_order_and_then_the_end(bool isDisposed)
    {
        Assert.SkipUnless(LinuxSupport.RingProblem is null, LinuxSupport.RingProblem ?? "");
        var (client, server) = await PairAsync();
        var pieces = await SendUntilFullAsync(server, server);
        var ending = isDisposed ? server.Connection.DisposeAsync() : server.Connection.Transport.Output.CompleteAsync();
        await ExpectAsync(client, pieces);
        await ending.AsTask().WaitAsync(Patience);
    }

    [Fact]
    public async Task A_slow_reader_gets_all_spliced_data_before_both_ends()
    {
        Assert.SkipUnless(LinuxSupport.RingProblem is null, LinuxSupport.RingProblem ?? "");
        var (client, inside) = await PairAsync();
        var (outside, store) = await PairAsync();
        var splice = inside.Connection.Features.Get<ISpliceFeature>()!.SpliceAsync(
            outside.Connection, new SpliceSettings(TimeSpan.FromMinutes(30), TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(5)), CancellationToken.None);

        // The client closes its side first. When the store closes too, both directions have ended, and the proxy closes both connections.
        await client.EndAsync();
        await store.ExpectEndAsync();
        var pieces = await SendUntilFullAsync(store, inside);
        await store.EndAsync();
        await ExpectAsync(client, pieces);
        Assert.Equal((long)pieces * PieceSize, (await splice.WaitAsync(Patience)).BytesToClient);
    }

    [Fact]
    public async Task A_peer_that_has_ended_and_does_not_read_causes_no_busy_loop()
    {
        Assert.SkipUnless(LinuxSupport.RingProblem is null, LinuxSupport.RingProblem ?? "");
        var (client, server) = await PairAsync();
        await client.EndAsync();
        await server.ExpectEndAsync();
        var pieces = await SendUntilFullAsync(server, server);
        var write = server.Connection.Transport.Output.WriteAsync(Piece(pieces)).AsTask();
        await NextTurnAsync(server);
        var reactor = HomeOf(server);
        var before = reactor.Turn;
        for (var turn = 0; turn < MostTurns; turn++)
        {
            await NextTurnAsync(server);
        }

        Assert.InRange(reactor.Turn - before, 1, 3 * MostTurns);
        await ExpectPiecesAsync(client, pieces + 1);
        await write.WaitAsync(Patience);
    }

    // Sends pieces of data until the kernel has no more room, and the transport has to buffer a piece. Returns the number of pieces.
    private async Task<int> SendUntilFullAsync(DialogueClient from, DialogueClient passing)
    {
        var pieces = 0;
        while (((LinuxTransport)Transport).Usage.BuffersRented == 0)
        {
            await from.Connection.Transport.Output.WriteAsync(Piece(pieces++));
            for (var turn = 0; turn < Turns; turn++)
            {
                await NextTurnAsync(from);
                await NextTurnAsync(passing);
            }
        }

        return pieces;
    }

    private static async Task ExpectAsync(DialogueClient client, int pieces)
    {
        await ExpectPiecesAsync(client, pieces);
        Assert.Null(await client.ReadLineAsync());
    }

    private static async Task ExpectPiecesAsync(DialogueClient client, int pieces)
    {
        var input = client.Connection.Transport.Input;
        for (var expected = 0; expected < pieces; expected++)
        {
            var read = await input.ReadAtLeastAsync(PieceSize).AsTask().WaitAsync(Patience);
            Assert.Equal(Piece(expected), System.Buffers.BuffersExtensions.ToArray(read.Buffer.Slice(0, PieceSize)));
            input.AdvanceTo(read.Buffer.GetPosition(PieceSize));
        }

    }

    private static Reactor HomeOf(DialogueClient peer) => (Reactor)peer.Connection.Features.Get<IHomeThreadFeature>()!.Home;

    private static async Task NextTurnAsync(DialogueClient peer)
    {
        var reactor = HomeOf(peer);
        var isOver = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        reactor.Post(_ => isOver.SetResult(), null);
        await isOver.Task.WaitAsync(Patience);
    }

    private static byte[] Piece(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture).PadLeft(PieceSize, '.'));
}
