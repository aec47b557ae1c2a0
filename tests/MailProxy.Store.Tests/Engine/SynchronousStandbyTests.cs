using System.Net;
using System.Security.Cryptography;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Postgres;
using MailProxy.Store.Pairs;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Pairs;
using MailProxy.Testing;
using Npgsql;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

[Trait(Tier.Name, Tier.Servers)]
public sealed class SynchronousStandbyTests(ReplicatedPostgres servers) : IClassFixture<ReplicatedPostgres>
{
    [Theory]
    [InlineData("the store's patience", null)]
    [InlineData("the command timeout", null)]
    [InlineData("cancel", "client_min_messages = error")]
    [InlineData("cancel", "synchronous_commit = off")]
    [InlineData("cancel", "synchronous_commit = local")]
    [InlineData("cancel and restart", "statement_timeout = '1min'")]
    [InlineData("terminate", null)]
    [InlineData("crash of PostgreSQL", null)]
    public async Task A_delivery_is_refused_until_the_standby_has_it_and_is_stored_once(string cause, string? setting)
    {
        var database = await servers.NewAsync(setting);
        await using var store = await OpenAsync(database);
        await DeliverAsync(store, "first");
        var usual = database.ConnectionString;
        if (cause == "the command timeout")
        {
            database.ConnectionString += ";Command Timeout=4;Cancellation Timeout=60000";
            await store.ReopenAsync();
            database.ConnectionString = usual;
        }

        await servers.TakeStandbyAwayAsync();

        var delivery = DeliverAsync(store, "second");
        await servers.UntilWaitingAsync(delivery);
        await (cause switch
        {
            "cancel" or "cancel and restart" => servers.Primary.ExecuteAsync($"SELECT pg_cancel_backend(pid) {ReplicatedPostgres.Waiting}"),
            "terminate" => servers.Primary.ExecuteAsync($"SELECT pg_terminate_backend(pid, 60000) {ReplicatedPostgres.Waiting}"),
            "crash of PostgreSQL" => RestartPrimaryAsync(),
            _ => Task.CompletedTask,
        });
        await MustBeRefusedAsync(delivery);
        if (cause is "cancel and restart" or "terminate" or "crash of PostgreSQL")
        {
            await servers.CancelWaitsAsync(store.ReopenAsync());
        }
        else
        {
            // A promoted standby would give the second UID to another message.
            Assert.Equal(["first"], await InboxAsync(store));
        }

        await MustBeRefusedAsync(DeliverAsync(store, "second"));
        await MustBeRefusedAsync(DeliverAsync(store, "third"));
        Assert.Equal("first", (await InboxAsync(store))[0]);
        Assert.StartsWith("PostgreSQL's synchronous standby has not confirmed", store.Engine.Examine()?.Text, StringComparison.Ordinal);

        await BringBackAsync(store);
        Assert.Equal([Alice, Bob], await DeliverAsync(store, "second"));
        Assert.Equal(4, await servers.MessagesAtStandbyAsync(database));

        // Equal messages after an acknowledged one are sent on purpose.
        await store.ReopenAsync();
        Assert.Empty(await DeliverAsync(store, "second"));
        Assert.Equal(["first", "second", "second"], await InboxAsync(store));
    }

    [Fact]
    public async Task A_repeat_whose_own_wait_is_ended_is_recognised_again_even_if_the_message_is_large()
    {
        await using var store = await OpenAsync(await servers.NewAsync());
        var large = Convert.ToHexString(RandomNumberGenerator.GetBytes(4 << 20));
        for (var round = 0; round < 2; round++)
        {
            await servers.TakeStandbyAwayAsync();
            await MustBeRefusedAsync(servers.CancelWaitsAsync(DeliverAsync(store, large)));
            await BringBackAsync(store);
        }

        await store.ReopenAsync();
        Assert.Equal([Alice, Bob], await DeliverAsync(store, large));
        Assert.True(await InboxAsync(store) is [var only] && only == large);
    }

    [Fact]
    public async Task The_other_node_takes_over_from_a_dead_node_whose_commit_still_waits()
    {
        var database = await servers.NewAsync();
        await using (var first = await OpenAsync(database))
        {
            await DeliverAsync(first, "first");
            await servers.TakeStandbyAwayAsync();
            await MustBeRefusedAsync(servers.CancelWaitsAsync(DeliverAsync(first, "second")));
        }

        // This is what a killed node leaves behind: a server process that has the lock, and waits without a client.
        await using (var dead = new NpgsqlConnection(database.ConnectionString + ";Pooling=false;Cancellation Timeout=-1"))
        {
            await dead.OpenAsync(Stop);
            Assert.True(WriterLock.TryTake(dead, database.Schema));
            using var update = new NpgsqlCommand($"UPDATE {database.Schema}.\"default\" SET v = v", dead) { CommandTimeout = 1 };
            await Assert.ThrowsAsync<NpgsqlException>(() => update.ExecuteNonQueryAsync(Stop));
        }

        await using var node = new PairNode(PairRole.Second, EngineKind.Database, new()) { Database = database };
        var second = await node.Start().StoreAsync();
        await MustBeRefusedAsync(DeliverAsync(second, "second"));
        Assert.Equal("first", (await InboxAsync(second))[0]);
        await BringBackAsync(second);
        Assert.Equal([Alice, Bob], await DeliverAsync(second, "second"));
        Assert.Equal(["first", "second"], await InboxAsync(second));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_append_is_refused_until_the_standby_has_it_and_is_stored_once(bool restarts)
    {
        await using var store = await OpenAsync(await servers.NewAsync());
        Assert.Equal(1u, await AppendAsync("first"));
        await servers.TakeStandbyAwayAsync();
        await MustBeRefusedAsync(servers.CancelWaitsAsync(AppendAsync("second")));
        await (restarts ? servers.CancelWaitsAsync(store.ReopenAsync()) : Task.CompletedTask);
        await MustBeRefusedAsync(AppendAsync("second"));

        await BringBackAsync(store);
        Assert.Equal((3u, 2u, 4u, 5u), (await AppendAsync("other!"), await AppendAsync("second"), await AppendAsync("second"), await AppendAsync("first")));

        async Task<uint> AppendAsync(string content)
        {
            await using var inbox = await store.MailboxAsync(Alice);
            return await store.AppendAsync(inbox, content);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_move_is_not_reported_as_activated_until_the_standby_has_that(bool restarts)
    {
        await using var target = await MoveNode.AroundAsync("store-2", await OpenAsync(await servers.NewAsync()));
        await using var source = await MoveNode.OpenAsync("store-1");
        await source.Store.DeliverAsync("first", Alice);
        var request = new ActivateRequest("m-1", (await source.Client.HoldAsync(Alice, new HoldRequest("m-1", 600), Stop)).Hold!);
        await target.PullWellAsync(Alice, "m-1", source);
        await servers.TakeStandbyAwayAsync();

        await MustBeUnavailableAsync(servers.CancelWaitsAsync(target.Client.ActivateAsync(Alice, request, Stop)));
        await (restarts ? servers.CancelWaitsAsync(target.RestartAsync()) : Task.CompletedTask);
        await MustBeUnavailableAsync(target.Client.ActivateAsync(Alice, request, Stop));
        await MustBeUnavailableAsync(target.Client.GetAsync(Alice, Stop));

        await BringBackAsync(target.Store);
        Assert.Equal("m-1", (await target.Client.ActivateAsync(Alice, request, Stop)).ActivatedMove);
        Assert.Equal(["first"], await InboxAsync(target.Store));

        static async Task MustBeUnavailableAsync(Task step) =>
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Assert.ThrowsAsync<StoreMoveException>(() => step)).Status);
    }

    private static Task<TestStore> OpenAsync(PostgresOptions database) =>
        TestStore.OpenAsync(options => (options.Engine, options.Database) = (EngineKind.Database, database));

    // Returns the users who had the message already.
    private static async Task<IReadOnlyList<string>> DeliverAsync(TestStore store, string content)
    {
        await using var draft = await store.DraftAsync(content);
        return await store.Engine.DeliverAsync(draft, [Alice, Bob], new DeliveryId(SHA256.HashData(Encoding.ASCII.GetBytes(content)), ""), Stop);
    }

    private static async Task MustBeRefusedAsync(Task change) => Assert.True((await Assert.ThrowsAsync<StoreFaultException>(() => change)).IsTemporary);

    private static async Task<List<string?>> InboxAsync(TestStore store)
    {
        await using var inbox = await store.MailboxAsync(Alice);
        return [.. await Task.WhenAll(Uids(inbox).Select(uid => ContentAsync(inbox, uid)))];
    }

    private async Task RestartPrimaryAsync()
    {
        await servers.Primary.KillAsync();
        await servers.Primary.LaunchAsync();
    }

    private async Task BringBackAsync(TestStore store)
    {
        await servers.BringStandbyBackAsync();
        await Eventually.TrueAsync(() => store.Engine.Parts.Committer.Trouble is null);

        // This lets the store finish the write with which it resumes.
        await store.Engine.Parts.Committer.SubmitAsync(_ => true, Stop);
    }
}
