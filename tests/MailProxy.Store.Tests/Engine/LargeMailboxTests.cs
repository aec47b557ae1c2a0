using MailProxy.Store.Engine.Database;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class LargeMailboxTests
{
    [Fact]
    public async Task A_large_mailbox_is_read_completely()
    {
        await using var store = await TestStore.OpenAsync();
        uint[] uids = [1, MailboxRows.LargeMailbox / 4, (MailboxRows.LargeMailbox / 2) - 1, MailboxRows.LargeMailbox / 2, MailboxRows.LargeMailbox - 1];
        await store.Engine.OpenUserAsync(Alice, Stop);
        foreach (var uid in uids)
        {
            await SetUidNextAsync(store, uid);
            await store.DeliverAsync($"number {uid}", Alice);
        }

        await store.ReopenAsync();
        await using var large = await store.MailboxAsync(Alice);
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
