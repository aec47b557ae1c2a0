using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>Which messages are \Recent (RFC 3501 2.3.2).</summary>
public abstract class RecentTests(EngineKind engine) : EngineTests(engine)
{
    [Fact]
    public async Task Messages_are_recent_only_once_also_after_a_restart()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("one", Alice);
        await store.DeliverAsync("two", Alice);
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.Equal(1u, inbox.FirstRecent);
            Assert.Equal(1u, inbox.TakeRecent(2));
            Assert.Equal(2u, inbox.TakeRecent(2));
        }

        await store.ReopenAsync();
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.Equal(2u, inbox.FirstRecent);
            Assert.Equal(2u, inbox.TakeRecent(3));
            await inbox.StoreFlagsAsync([1], FlagChange.Add, MessageFlags.Seen, [], null, Stop);
            Assert.Equal(3u, inbox.FirstRecent);
        }
    }

    [Fact]
    public async Task Of_parallel_sessions_only_one_gets_the_recent_messages()
    {
        await using var store = await TestStore.OpenAsync();
        await using var inbox = await store.MailboxAsync(Alice);
        var first = new uint[100];
        Parallel.For(0, first.Length, i => first[i] = inbox.TakeRecent(50));
        Assert.Equal([1u], first.Where(uid => uid < 50));
    }

    [Fact]
    public async Task Recent_messages_of_a_deleted_mailbox_do_not_affect_a_new_one()
    {
        await using var store = await TestStore.OpenAsync();
        var mail = await store.Engine.OpenUserAsync(Alice, Stop);
        await mail.CreateAsync("a", SpecialUse.None, Stop);
        await using var mailbox = await store.MailboxAsync(Alice, "a");
        await store.AppendAsync(mailbox, "x");
        Assert.Equal(MailboxOutcome.Done, await mail.DeleteAsync("a", Stop));
        mailbox.TakeRecent(9);
        await mail.CreateAsync("a", SpecialUse.None, Stop);
        await using var again = await store.MailboxAsync(Alice, "a");
        Assert.Equal(1u, again.FirstRecent);
    }

    [Fact]
    public void Old_counters_without_recent_mean_that_no_mail_is_recent()
    {
        var counters = new MailboxCounters(7, 9, 3);
        var value = StoreRecords.Write(counters);
        Assert.Equal(counters, StoreRecords.ReadCounters(value));
        Assert.Equal(counters with { FirstRecent = 7 }, StoreRecords.ReadCounters(value.AsSpan(0, 12)));
    }

    public sealed class Hashed() : RecentTests(EngineKind.Hashed);

    public sealed class Heap() : RecentTests(EngineKind.Heap);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : RecentTests(EngineKind.Database);

    public sealed class Maildir() : RecentTests(EngineKind.Maildir);
}
