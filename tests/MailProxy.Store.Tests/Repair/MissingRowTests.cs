using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Repair;

public abstract class MissingRowTests(EngineKind engine) : EngineTests(engine)
{
    [Theory]
    [InlineData("Messages", "alice@example.org, INBOX: It should have 2 messages, but the database has 1.")]
    [InlineData("Mailboxes", "lost the name and the user of a mailbox. Messages in it: 2.")]
    [InlineData("Counters", "alice@example.org, INBOX: The database has lost its counters.")]
    [InlineData("Structures", "Messages whose structure the database has lost: 1.")]
    public async Task A_missing_row_is_named_and_a_repair_brings_the_mail_back(string tableName, string finding)
    {
        await using var store = await OpenAsync();
        await store.DeliverAllAsync("one", "two");
        var (table, database) = (Enum.Parse<StoreTable>(tableName), store.Engine.Parts.Database);
        var name = StoreKeys.Name(Alice, "INBOX");
        var inbox = StoreKeys.Number(StoreRecords.ReadMailbox(database.Get(StoreTable.Mailboxes, name)).Id);
        var key = table == StoreTable.Mailboxes ? name : database.Rows(table, table == StoreTable.Structures ? null : inbox).First().Key;
        store.Engine.Parts.Committer.Commit(group => group.SetRow(table, key, null));

        Assert.Contains((await VerifyAsync(store)).Problems, problem => problem.Contains(finding, StringComparison.Ordinal));

        var after = await RepairAsync(store);
        Assert.Equal((0, 0, 0), (after.Problems.Count, after.Damaged.Count, after.SetAside.Count));
        Assert.Equal(["one", "two"], (await TokensAsync(store)).Split(' ').Order());
    }

    [Fact]
    public async Task A_missing_entry_of_the_archive_is_noticed()
    {
        await using var store = await OpenAsync(options => options.Archive.Target = ArchiveTarget.Store);
        await store.DeliverAllAsync("one");
        var entry = ArchiveIndex.OnStore(store.Engine.Parts.Database).Single();
        store.Engine.Parts.Committer.Commit(group => group.SetRow(StoreTable.Archive, entry.UserKey, null));

        Assert.Contains("in no mailbox: 1.", Assert.Single((await VerifyAsync(store)).Problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_missing_while_a_user_works_and_is_moved()
    {
        await using var source = await MoveNode.OpenAsync("store-1");
        await using var target = await MoveNode.OpenAsync("store-2");
        var acting = Task.Run(async () =>
        {
            var random = new Random(3);
            for (var pass = 0; pass < 3; pass++)
            {
                await RandomMoveTests.ActAsync(source.Store, random, 40);
                await target.PullWellAsync(Alice, "m-1", source);
            }

            var hold = (await source.Client.HoldAsync(Alice, new("m-1", 600), Stop)).Hold!;
            await target.PullWellAsync(Alice, "m-1", source);
            await target.Client.ActivateAsync(Alice, new("m-1", hold), Stop);
            await RandomMoveTests.ActAsync(target.Store, random, 20);
        });

        List<string> found = [];
        for (var isLast = false; !isLast;)
        {
            isLast = acting.IsCompleted;
            found.AddRange(new[] { source, target }.SelectMany(node => new MissingRows(node.Store.Engine.Parts.Database).Find()));
        }

        await acting;
        Assert.Empty(found);
    }

    public sealed class Heap() : MissingRowTests(EngineKind.Heap);

    public sealed class Hashed() : MissingRowTests(EngineKind.Hashed);

    [Trait(Tier.Name, Tier.Slow)]
    public sealed class Maildir() : MissingRowTests(EngineKind.Maildir);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : MissingRowTests(EngineKind.Database);
}
