using System.Net;
using System.Net.Sockets;
using MailProxy.Store.Engine;
using MailProxy.Store.Pairs;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Serving;
using MailProxy.Store.Tests.Sieve;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Pairs;

public sealed class PairTests
{
    private readonly MemoryPairBook.Pages _book = new();

    [Theory]
    [InlineData(EngineKind.Heap, EngineKind.Heap)]
    [InlineData(EngineKind.Hashed, EngineKind.Hashed)]
    [InlineData(EngineKind.Maildir, EngineKind.Heap)]
    public async Task The_nodes_take_turns_while_mail_changes_and_each_has_all_of_it(EngineKind one, EngineKind other)
    {
        await using var first = new PairNode(PairRole.First, one, _book).Start();
        await using var second = new PairNode(PairRole.Second, other, _book);
        var random = new Random((int)one);
        var (serving, standby) = (first, second);
        for (var turn = 0; turn < 3; turn++)
        {
            // Make changes while the standby is down, while it catches up, and while it is in sync.
            var store = await serving.StoreAsync();
            await RandomMoveTests.ActAsync(store, random, 60);
            await store.DeliverAsync($"Subject: {turn}\r\n" + new string('x', 600_000), Alice, Bob);
            standby.Start();
            for (var end = DateTime.UtcNow.AddMinutes(1); _book.Record!.Standby is null;)
            {
                Assert.True(
                    DateTime.UtcNow < end && !standby.Turn.IsCompleted,
                    $"{standby.Turn.Exception} {string.Join('\n', serving.Log.Entries.Concat(standby.Log.Entries))}");
                await RandomMoveTests.ActAsync(store, random, 5);
                await store.DeliverAsync("for two", Alice, Bob);
            }

            await RandomMoveTests.ActAsync(store, random, 60);
            await store.DeliverAsync("for two", Alice, Bob);
            await store.SetScriptAsync($"fileinto :create 'Turn {turn}';");
            await store.Engine.DrainGarbageAsync();
            var expected = (await MailDump.OfAsync(store, Alice), await MailDump.OfAsync(store, Bob), store.StoredLinks());
            await serving.StopAsync();

            (serving, standby) = (standby, serving);
            store = await serving.StoreAsync();
            await store.Engine.DrainGarbageAsync();
            Assert.Equal(expected, (await MailDump.OfAsync(store, Alice), await MailDump.OfAsync(store, Bob), store.StoredLinks()));
            await store.FilterAsync();
            Assert.Contains($"Turn {turn}", await store.PlacesAsync(), StringComparison.Ordinal);
            Assert.Equal((ulong)turn + 2, (await serving.Turn).Term);
        }
    }

    [Fact]
    public async Task What_a_move_has_set_aside_reaches_the_node_that_took_over()
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book).Start();
        var store = await first.StoreAsync();
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);
        await store.DeliverAsync("one", Alice);
        await using (var moves = new Store.Moves.StoreMoves(store.Engine, new(), "pair", () => new(), first.Log, TimeProvider.System))
        {
            var hold = (await moves.HoldAsync(Alice, "m", TimeSpan.FromMinutes(5), Stop)).Hold!;
            await moves.FenceAsync(Alice, new("m", hold, new("other", "localhost", 143, null, null)), Stop);
            await moves.EraseAsync(Alice, "m", Stop);
        }

        await first.StopAsync();
        var engine = (await second.StoreAsync()).Engine;
        first.Start();

        await Eventually.TrueAsync(() => engine.Parts.MovedAside.List() is [{ User: Alice, Messages: 1 }]);
        Assert.False(engine.Moves.Get(Alice, "pair").HasMail);
        Assert.Empty(engine.Parts.SetAside.Waiting());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deleted_set_aside_file_also_goes_at_the_standby(bool isStandbyAway)
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book).Start();
        var old = (await first.StoreAsync()).Engine.Parts;
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);
        var (going, staying) = (await SetAsideAsync(old), await SetAsideAsync(old));
        await first.StopAsync();
        var serving = (await second.StoreAsync()).Engine.Parts;
        first.Start();
        await Eventually.TrueAsync(() => serving.MovedAside.List().Count == 2 && _book.Record!.Standby is not null);
        if (isStandbyAway)
        {
            await first.StopAsync();
        }

        Assert.True(serving.MovedAside.Delete(going.Name));
        if (isStandbyAway)
        {
            first.Start();
        }

        await Eventually.TrueAsync(() => Directory.GetFiles(old.SetAside.Moves).Length == 2);
        Assert.True(File.Exists(staying.Path));
        Assert.Equal(staying.Name, Assert.Single(serving.MovedAside.List()).Name);

        static async Task<MoveApi.SetAsideFile> SetAsideAsync(StoreParts parts)
        {
            using var content = new MemoryStream("Subject: a\r\n\r\na\r\n"u8.ToArray());
            MoveApi.MailItem[] items =
            [
                new MoveApi.MailboxItem(Alice, "INBOX", default, 1, 2),
                new MoveApi.MessageItem(1, default, [], DateTimeOffset.UnixEpoch) { Content = content },
            ];
            return (await parts.MovedAside.WriteAsync(Alice, "pair", MoveApi.SetAsideCauses.Deleted, items.ToAsyncEnumerable(), Stop))!;
        }
    }

    [Fact]
    public async Task Without_its_standby_a_node_answers_only_when_the_book_knows_it()
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book).Start();
        var store = await first.StoreAsync();
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);

        // While both nodes are up, they do not need the shared record in Consul.
        first.Book.IsAway = true;
        await store.DeliverAsync("one", Alice);
        await second.StopAsync();
        var delivery = store.DeliverAsync("two", Alice);
        await Eventually.TrueAsync(() => first.HasSaid("cannot be used"));
        Assert.False(delivery.IsCompleted);
        (first.Book.AnswersToLose, first.Book.IsAway) = (1, false);
        await delivery;
        Assert.Null(_book.Record!.Standby);

        // The standby lacks a message, so it does not take over until an operator promotes it.
        await first.StopAsync();
        second.Start();
        await Eventually.TrueAsync(() => second.HasSaid("which serves the store: Connection refused"));
        Assert.False(second.Turn.IsCompleted);
        await second.StopAsync();
        await second.Waiting.PromoteAsync(Stop);
        var promoted = await second.Start().StoreAsync();
        await promoted.DeliverAsync("three", Alice);
        var unmerged = _book.Record!.Unmerged;

        first.Start();
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);
        Assert.Equal(_book.Record!.Standby, unmerged?.Name);
        Assert.Null(_book.Record.Unmerged);
        await second.StopAsync();
        await using var inbox = await (await first.StoreAsync()).MailboxAsync(Alice);
        Assert.Equal(("one", "three", 2), (await ContentAsync(inbox, 1), await ContentAsync(inbox, Uids(inbox)[1]), Uids(inbox).Count));
    }

    [Fact]
    public async Task A_node_that_was_cut_off_acknowledges_nothing_more_and_stops()
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book).Start();
        var store = await first.StoreAsync();
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);
        await store.DeliverAsync("one", Alice);

        first.Book.IsAway = true;
        await second.StopAsync();
        var cutOff = store.DeliverAsync("never acknowledged", Alice);
        await (await second.Start().StoreAsync()).DeliverAsync("two", Alice);
        first.Book.IsAway = false;

        Assert.True((await Assert.ThrowsAsync<StoreFaultException>(() => cutOff)).IsTemporary);
        await (await first.Turn).Lost.WaitAsync(Stop);
        await first.StopAsync();
        first.Start();
        await Eventually.TrueAsync(() => _book.Record!.Standby is not null);
        await second.StopAsync();
        var back = await first.StoreAsync();
        await back.Engine.DrainGarbageAsync();
        await using var inbox = await back.MailboxAsync(Alice);
        Assert.Equal(("one", "two", 2), (await ContentAsync(inbox, 1), await ContentAsync(inbox, Uids(inbox)[1]), back.StoredLinks()));
    }

    [Fact]
    public async Task A_second_node_does_not_begin_alone_and_never_loses_mail_of_its_own()
    {
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book);
        await using (var own = await StoreEngine.OpenAsync(second.Options, new SizeAnalyzer(), second.Log, TimeProvider.System, Stop))
        {
            await Around(own, second.Options).DeliverAsync("mine", Bob);
        }

        second.Start();
        await Eventually.TrueAsync(() => second.HasSaid("waits for the first node"));
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        Assert.Contains("mail of another store", (await Assert.ThrowsAsync<StoreUnusableException>(() => second.Turn)).Message, StringComparison.Ordinal);
    }

    // After a power failure, the serving node may have lost changes that the standby has stored. Those changes contain link numbers (ids of message content),
    // which must not be used again.
    [Fact]
    public async Task A_node_that_serves_again_skips_the_link_numbers_that_it_may_have_sent()
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        var before = (await first.StoreAsync()).Engine.Parts.Sequences.Links.Bounds.Next;
        await first.StopAsync();

        Assert.InRange((await first.Start().StoreAsync()).Engine.Parts.Sequences.Links.Bounds.Next - before, 1_000_000ul, 10_000_000ul);
    }

    [Fact]
    public async Task Sending_to_a_node_that_does_not_read_ends_the_connection()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint, Stop);
        using var wire = new PairWire(socket, null, TimeSpan.FromMilliseconds(20));

        await OwnThread.RunAsync(() => wire.Send(PairFrame.Page, writer => writer.Write(new byte[32 << 20]))).WaitAsync(TimeSpan.FromMinutes(1), Stop);

        Assert.True(wire.IsClosed);
    }

    [Fact]
    public async Task Only_a_trusted_store_gets_the_mail()
    {
        await using var first = new PairNode(PairRole.First, EngineKind.Heap, _book).Start();
        await (await first.StoreAsync()).DeliverAsync("secret", Alice);
        await using var second = new PairNode(PairRole.Second, EngineKind.Heap, _book) { Certificate = Certificates.OtherClient }.Start();

        await Eventually.TrueAsync(() => first.HasSaid("Access:TrustedStores does not name"));

        Assert.Null(_book.Record!.Standby);
        Assert.False(first.HasSaid("catches up"));
    }
}
