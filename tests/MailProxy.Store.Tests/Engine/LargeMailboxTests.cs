using MailProxy.Store.Engine.Database;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class LargeMailboxTests
{
    [Fact]
    public async Task A_large_mailbox_is_announced_once_and_read_completely()
    {
        await using var store = await TestStore.OpenAsync();
        uint[] uids = [1, MailboxRows.LargeMailbox / 4, (MailboxRows.LargeMailbox / 2) - 1, MailboxRows.LargeMailbox / 2, MailboxRows.LargeMailbox - 1];
        await store.DeliverAsync("small", Bob);
        await store.Engine.OpenUserAsync(Alice, Stop);
        foreach (var uid in uids)
        {
            await SetUidNextAsync(store, uid);
            await store.DeliverAsync($"number {uid}", Alice);
        }

        await store.ReopenAsync();
        var announced = 0;
        store.Engine.LoadingLargeMailbox += () => announced++;
        await using var small = await store.MailboxAsync(Bob);
        Assert.Equal(0, announced);

        await using var large = await store.MailboxAsync(Alice);
        await using var again = await store.MailboxAsync(Alice);
        Assert.Equal(1, announced);
        Assert.Equal(uids, Uids(large));
    }

    private static Task<bool> SetUidNextAsync(TestStore store, uint uid) => store.Engine.Parts.ChangeUserAsync(
        Alice,
        (group, user) =>
        {
            var inbox = user.Mailboxes["INBOX"].Mailbox!;
            inbox.PendingCounters = inbox.PendingCounters with { UidNext = uid, Usage = inbox.PendingCounters.Usage?.Plus(uid, 0) };
            group.Touch(inbox);
            return true;
        },
        Stop);
}
