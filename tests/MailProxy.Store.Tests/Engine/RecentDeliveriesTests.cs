using System.Security.Cryptography;
using System.Text;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Repeats;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public abstract class RecentDeliveriesTests(EngineKind engine) : EngineTests(engine)
{
    private static readonly byte[] First = SHA256.HashData("first"u8);

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 28, 1, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task Equal_messages_are_all_stored_unless_a_repeat_was_announced()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        Assert.Empty(await store.DeliverOnceAsync(First, "a.1", Alice));
        Assert.Empty(await store.DeliverOnceAsync(First, "a.2", Alice, Bob));
        Assert.Equal((2, 1), (await CountAsync(store, Alice), await CountAsync(store, Bob)));
        Assert.Equal(0, store.Engine.Counters.Repeats);
    }

    [Fact]
    public async Task An_announced_repeat_is_not_stored_and_the_next_equal_message_is_new()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice);
        await store.AwaitRepeatAsync("a.1", Alice);
        Assert.Equal([Alice], await store.DeliverOnceAsync(First, "b.1", Alice, Bob));
        Assert.Equal((1, 1), (await CountAsync(store, Alice), await CountAsync(store, Bob)));
        Assert.Equal(1, store.Engine.Counters.Repeats);
        Assert.Empty(await store.DeliverOnceAsync(First, "b.2", Alice));
        Assert.Equal(2, await CountAsync(store, Alice));
    }

    [Fact]
    public async Task An_announced_repeat_is_known_after_a_restart()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice, Bob);
        await store.AwaitRepeatAsync("a.1", Alice);
        await store.ReopenAsync();
        Assert.Equal([Alice], await store.DeliverOnceAsync(First, "b.1", Alice, Bob));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task After_a_restart_each_of_many_announced_repeats_is_known_while_the_entries_are_read()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        string[] users = [.. Enumerable.Range(0, 200).Select(number => $"user{number:000}@example.org")];
        await store.DeliverOnceAsync(First, "a.1", users);
        string[] awaited = [.. users.Where((_, index) => index % 16 == 0).Reverse()];
        await store.AwaitRepeatAsync("a.1", awaited);
        await store.ReopenAsync();
        Assert.Equal(awaited, await store.DeliverOnceAsync(First, "b.1", [.. users.Reverse()]));
    }

    [Fact]
    public async Task A_repeat_that_is_put_off_is_dropped_again_but_only_for_a_day()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice);
        foreach (var attempt in (string[])["a.1", "b.1", "c.1"])
        {
            await store.AwaitRepeatAsync(attempt, Alice);
            _time.Advance(TimeSpan.FromHours(7));
            Assert.Equal([Alice], await store.DeliverOnceAsync(First, attempt == "a.1" ? "b.1" : "c.1", Alice));
        }

        Assert.Equal(1, await CountAsync(store, Alice));
        await store.AwaitRepeatAsync("c.1", Alice);
        await store.ReopenAsync();
        _time.Advance(TimeSpan.FromHours(3));
        Assert.Empty(await store.DeliverOnceAsync(First, "d.1", Alice));
    }

    [Fact]
    public async Task A_late_announcement_or_one_for_another_user_loses_no_mail()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice);
        await store.DeliverOnceAsync(First, "b.1", Alice);

        // The announced repeat has already arrived, so the next identical message counts as new.
        await store.AwaitRepeatAsync("a.1", Alice, Bob);
        Assert.Empty(await store.DeliverOnceAsync(First, "c.1", Alice, Bob));
        Assert.Equal((3, 1), (await CountAsync(store, Alice), await CountAsync(store, Bob)));
    }

    [Fact]
    public async Task Repeats_are_noticed_within_the_window_after_a_restart_and_a_clock_change()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice, Bob);
        await store.AwaitRepeatAsync("a.1", Alice, Bob);
        await store.CloseAsync();
        await using (var again = await store.WithTimeAsync(new FakeTimeProvider(_time.GetUtcNow() - TimeSpan.FromHours(2))))
        {
            Assert.Equal([Alice], await again.DeliverOnceAsync(First, "b.1", Alice));
            await again.CloseAsync();
            _time.Advance(TimeSpan.FromDays(1));
            await using var late = await again.WithTimeAsync(_time);
            Assert.Empty(await late.DeliverOnceAsync(First, "c.1", Bob));
            Assert.Equal((1, 2), (await CountAsync(late, Alice), await CountAsync(late, Bob)));
        }
    }

    [Fact]
    public async Task Of_many_parallel_repeats_only_one_is_not_stored()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice);
        await store.AwaitRepeatAsync("a.1", Alice);
        var had =
            await Task.WhenAll(Enumerable.Range(0, 20).Select(number => Task.Run(() => store.DeliverOnceAsync(First, $"b.{number}", Alice), Stop)));
        Assert.Single(had, users => users.Count == 1);
        Assert.Equal(20, await CountAsync(store, Alice));
    }

    [Fact]
    public async Task With_a_window_of_zero_every_message_is_stored_and_nothing_is_remembered()
    {
        await using var store = await TestStore.OpenAsync(options => options.RepeatWindow = TimeSpan.Zero, _time);
        Assert.False(store.Engine.KnowsRepeats);
        Assert.Empty(await store.DeliverOnceAsync(First, "a.1", Alice));
        await store.AwaitRepeatAsync("a.1", Alice);
        Assert.Empty(await store.DeliverOnceAsync(First, "b.1", Alice));
        Assert.Equal(2, await CountAsync(store, Alice));
        Assert.Equal(0, store.Rows(StoreTable.Taken));
    }

    [Fact]
    public async Task Entries_in_the_old_format_expect_no_repeat()
    {
        await using var store = await TestStore.OpenAsync(time: _time);

        // In the old format, the row's value is only a timestamp of eight octets.
        var value = BitConverter.GetBytes(_time.GetUtcNow().ToUnixTimeSeconds());
        store.Engine.Parts.Committer.Commit(group => group.SetRow(StoreTable.Taken, RecentDeliveryKeys.OfDelivery(Alice, First), value));
        Assert.Equal(Convert.ToHexString(First), Convert.ToHexString(Assert.Single(store.Engine.Moves.Export(Alice).Deliveries([], 0).Copies).Digest));
        Assert.Empty(await store.DeliverOnceAsync(First, "a.1", Alice));
        Assert.Equal(1, await CountAsync(store, Alice));
    }

    [Fact]
    public async Task Old_entries_are_removed_by_the_deliveries_that_follow()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        for (var i = 0; i < 40; i++)
        {
            await store.DeliverOnceAsync(Digest(i), "a.1", Alice);
        }

        _time.Advance(TimeSpan.FromDays(1));
        for (var i = 40; i < 43; i++)
        {
            await store.DeliverOnceAsync(Digest(i), "a.1", Alice);
        }

        // Two rows for each of the 3 new entries. All old rows have been removed.
        Assert.Equal(2 * 3, store.Rows(StoreTable.Taken));
    }

    [Fact]
    public async Task Old_entries_of_one_group_are_removed_except_a_renewed_one()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", [Alice, .. Enumerable.Range(0, 44).Select(number => $"user{number}@example.org")]);

        // Only the hashed engine (layout 3) has a time-ordered row for each delivery.
        Assert.Equal(45 + (store.Engine.Kind == EngineKind.Hashed ? 45 : 3), store.Rows(StoreTable.Taken));
        _time.Advance(TimeSpan.FromHours(23));
        await store.AwaitRepeatAsync("a.1", Alice);
        _time.Advance(TimeSpan.FromHours(2));
        for (var i = 0; i < 3; i++)
        {
            await store.DeliverOnceAsync(Digest(i), "a.2", Bob);
        }

        Assert.Equal(2 * (1 + 3), store.Rows(StoreTable.Taken));
        Assert.Equal([Alice], await store.DeliverOnceAsync(First, "b.1", Alice));
    }

    [Fact]
    public async Task A_renewed_entry_is_kept_longer()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await store.DeliverOnceAsync(First, "a.1", Alice);
        _time.Advance(TimeSpan.FromHours(23));
        await store.AwaitRepeatAsync("a.1", Alice);
        _time.Advance(TimeSpan.FromHours(2));
        await store.DeliverOnceAsync(Digest(1), "a.2", Alice);
        Assert.Equal([Alice], await store.DeliverOnceAsync(First, "b.1", Alice));
    }

    [Fact]
    public async Task A_delivery_that_failed_leaves_no_entry()
    {
        await using var store = await TestStore.OpenAsync(time: _time);
        await Assert.ThrowsAsync<StoreFaultException>(() => store.DeliverOnceAsync(First, "a.1", Alice, "evil\0name"));
        await store.AwaitRepeatAsync("a.1", Alice);
        Assert.Empty(await store.DeliverOnceAsync(First, "b.1", Alice));
        Assert.Equal(1, await CountAsync(store, Alice));
    }

    private static byte[] Digest(int number) => SHA256.HashData(Encoding.ASCII.GetBytes($"{number}"));

    private static async Task<int> CountAsync(TestStore store, string user)
    {
        await using var inbox = await store.MailboxAsync(user);
        return inbox.Snapshot.Messages.Length;
    }

    public sealed class Hashed() : RecentDeliveriesTests(EngineKind.Hashed);

    public sealed class Heap() : RecentDeliveriesTests(EngineKind.Heap);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : RecentDeliveriesTests(EngineKind.Database);

    public sealed class Maildir() : RecentDeliveriesTests(EngineKind.Maildir);
}
