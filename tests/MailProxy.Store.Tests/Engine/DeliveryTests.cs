using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Engine.Hashed;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public abstract class DeliveryTests(EngineKind engine) : EngineTests(engine)
{
    [Fact]
    public async Task A_delivered_message_is_in_the_inbox_as_it_was_sent()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("Subject: a\r\n\r\n\0\u0080\u00ffbody\n", Alice);

        await using var inbox = await store.MailboxAsync(Alice);
        var entry = Assert.Single(inbox.Snapshot.Messages);
        Assert.Equal(1u, entry.Uid);
        Assert.Equal(MessageFlags.None, entry.Flags);
        Assert.Equal(22, entry.Size);
        Assert.Equal(2u, inbox.Snapshot.UidNext);
        Assert.Equal("Subject: a\r\n\r\n\0\u0080\u00ffbody\n", await ContentAsync(inbox, 1));
        var structure = await inbox.ReadStructureAsync(1, Stop);
        Assert.Equal("Subject: a"u8.ToArray(), structure!.Envelope);
        Assert.Equal("22"u8.ToArray(), structure.Body);
    }

    [Fact]
    public async Task Acknowledged_mail_is_still_there_after_reopening()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("one", Alice, Bob);
        await store.DeliverAsync("two", Alice);
        MailboxSnapshot before;
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await inbox.StoreFlagsAsync([2], FlagChange.Add, MessageFlags.Seen, ["$Work"], null, Stop);
            before = inbox.Snapshot;
        }

        await store.ReopenAsync();
        await using var again = await store.MailboxAsync(Alice);
        Assert.Equal(before.UidValidity, again.Snapshot.UidValidity);
        Assert.Equal(before.UidNext, again.Snapshot.UidNext);
        Assert.Equal(before.HighestModSeq, again.Snapshot.HighestModSeq);
        Assert.Equal([1u, 2u], Uids(again));
        Assert.Equal(MessageFlags.Seen, again.Snapshot.Messages[1].Flags);
        Assert.Equal(["$Work"], again.Snapshot.Messages[1].Keywords);
        Assert.Equal(before.Messages[1].InternalDate, again.Snapshot.Messages[1].InternalDate);
        Assert.Equal("two", await ContentAsync(again, 2));
        await using var bobs = await store.MailboxAsync(Bob);
        Assert.Equal("one", await ContentAsync(bobs, 1));
    }

    [Fact]
    public async Task Content_for_several_recipients_is_stored_once()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("Subject: x\r\n" + new string('x', 100_000), Alice, Bob, Carol, Alice);

        var files = store.Engine.Counters.Files;
        Assert.InRange(files[DiskCount.OctetsWritten] + files[DiskCount.IndexOctets], 100_000, 150_000);
        Assert.Equal(3, store.StoredLinks());
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(16_384, 0)]
    [InlineData(16_385, 1)]
    [InlineData(300_000, 1)]
    public async Task A_draft_that_is_not_delivered_leaves_nothing(int octets, int files)
    {
        await using var store = await TestStore.OpenAsync();
        await using (await store.DraftAsync(new string('x', octets)))
        {
            Assert.Equal(HasFiles || octets > Piece.MaxOctets ? files : 0, store.DraftFiles().Length);
        }

        Assert.Empty(store.DraftFiles());
        Assert.Equal(0, store.StoredLinks());
    }

    [Fact]
    public async Task A_delivery_with_an_invalid_recipient_reaches_nobody()
    {
        await using var store = await TestStore.OpenAsync();
        await using var draft = await store.DraftAsync("x");
        await Assert.ThrowsAsync<StoreFaultException>(() => store.Engine.DeliverAsync(draft, [Alice, "evil\0name"], Stop).AsTask());

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Empty(inbox.Snapshot.Messages);
        Assert.Equal(0, store.StoredLinks());
    }

    [Fact]
    public async Task A_cancelled_delivery_leaves_nothing_behind()
    {
        await using var store = await TestStore.OpenAsync();
        await using var draft = await store.DraftAsync("x");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => store.Engine.DeliverAsync(draft, [Alice, Bob], new CancellationToken(canceled: true)).AsTask());

        // With an engine that uses files, the draft's file is already at its final path. It is deleted with the draft.
        Assert.Equal(HasFiles ? 1 : 0, store.StoredLinks());
        await draft.DisposeAsync();
        Assert.Equal(0, store.StoredLinks());
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Empty(inbox.Snapshot.Messages);
    }

    [Fact]
    public async Task A_message_over_the_limit_is_refused_and_later_ones_are_delivered()
    {
        await using var store = await TestStore.OpenAsync(options => options.MaxMessageOctets = 10);
        await store.DeliverAsync("1234567890", Alice);
        var fault = await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverAsync("12345678901", Alice));
        Assert.Equal(StoreFaultKind.Limit, fault.Kind);
        Assert.Empty(store.DraftFiles());
        await store.DeliverAsync("123", Alice);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal([1u, 2u], Uids(inbox));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16 * 1024 - 1)]
    [InlineData(16 * 1024)]
    [InlineData(16 * 1024 + 1)]
    [InlineData(Piece.MaxOctets)]
    [InlineData(1_000_000)]
    public async Task Content_is_the_same_however_it_is_written(int piece)
    {
        await using var store = await TestStore.OpenAsync();
        var content = new byte[piece == 1 ? 300 : 5_000_001];
        new Random(piece).NextBytes(content);
        await using (var draft = await store.Engine.BeginMessageAsync(Stop))
        {
            for (var at = 0; at < content.Length; at += piece)
            {
                await draft.WriteAsync(content.AsMemory(at, Math.Min(piece, content.Length - at)), Stop);
            }

            Assert.Equal(content.Length, draft.Size);
            await draft.CompleteAsync(Stop);
            await store.Engine.DeliverAsync(draft, [Alice], Stop);
        }

        await using var inbox = await store.MailboxAsync(Alice);
        await using var stored = await inbox.OpenContentAsync(1, Stop);
        var read = new byte[stored!.Length];
        for (var end = read.Length; end > 0; end -= 100_003)
        {
            stored.Position = Math.Max(0, end - 100_003);
            await stored.ReadExactlyAsync(read.AsMemory((int)stored.Position, end - (int)stored.Position), Stop);
        }

        Assert.True(content.AsSpan().SequenceEqual(read));
    }

    [Fact]
    public async Task Parallel_deliveries_share_synced_writes()
    {
        await using var store = await TestStore.OpenAsync();
        const int Count = 400;
        var users = Enumerable.Range(0, 10).Select(user => $"user{user}@example.org").ToList();

        // Without a reliable syncfs, as in a container, these engines sync each file before they queue the change.
        using var syncfs = FileSystemSync.TryOpen(store.Data);
        var ownSyncs = Kind is EngineKind.Hashed or EngineKind.Maildir && syncfs is null ? Count : 0;

        // The deliveries arrive while the committer is busy. Otherwise a fast disk could finish each before the next comes.
        // Their users are in memory, so that none waits for the database on its way.
        users.ForEach(user => store.Engine.Parts.Users.Read(user, state => state.Name));
        List<Task> deliveries = [];
        Assert.True(await store.Engine.Parts.Committer.SubmitAsync(
            _ =>
            {
                deliveries.AddRange(Enumerable.Range(0, Count).Select(i => store.DeliverAsync($"message {i}", users[i % 10])));
                return SpinWait.SpinUntil(() => store.Engine.Counters.FileSyncs >= ownSyncs, TimeSpan.FromMinutes(2));
            },
            Stop));
        await Task.WhenAll(deliveries);

        Assert.Equal(Count, store.Engine.Counters.Changes);
        Assert.InRange(store.Engine.Counters.Groups, 1, Count / 2);
        Assert.InRange(store.Engine.Counters.FileSyncs - ownSyncs, 0, Count / 2);
        HashSet<string?> seen = [];
        for (var user = 0; user < 10; user++)
        {
            await using var inbox = await store.MailboxAsync($"user{user}@example.org");
            Assert.Equal(Enumerable.Range(1, Count / 10).Select(uid => (uint)uid), Uids(inbox));
            foreach (var uid in Uids(inbox))
            {
                Assert.True(seen.Add(await ContentAsync(inbox, uid)));
            }
        }

        Assert.Equal(Count, seen.Count);
    }

    [Fact]
    public async Task Every_session_is_notified_after_new_mail_has_arrived()
    {
        await using var store = await TestStore.OpenAsync();
        await using var first = await store.MailboxAsync(Alice);
        await using var second = await store.MailboxAsync(Alice);
        var firstSaw = SeesAsync(first);
        var secondSaw = SeesAsync(second);
        var before = first.Snapshot;
        await store.DeliverAsync("new", Alice);

        Assert.Equal(1, await firstSaw);
        Assert.Equal(1, await secondSaw);
        Assert.Empty(before.Messages);

        static Task<int> SeesAsync(IMailbox mailbox)
        {
            var seen = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            mailbox.Changed += () =>
            {
                // The creation of the mailbox may raise the event, too.
                if (mailbox.Snapshot.Messages.Length > 0)
                {
                    seen.TrySetResult(mailbox.Snapshot.Messages.Length);
                }
            };
            return seen.Task;
        }
    }

    public sealed class Hashed() : DeliveryTests(EngineKind.Hashed);

    public sealed class Heap() : DeliveryTests(EngineKind.Heap);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : DeliveryTests(EngineKind.Database);

    public sealed class Maildir() : DeliveryTests(EngineKind.Maildir);
}
