using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Engine.Hashed;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class RecoveryTests() : EngineTests(EngineKind.Hashed)
{
    [Fact]
    public async Task Incomplete_messages_are_removed_at_start()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("acknowledged", Alice);
        await store.CloseAsync();
        var folders = new StoreFolders(store.Data);
        await File.WriteAllTextAsync(Path.Combine(folders.Drafts, "7"), "half a mess", Stop);
        foreach (var number in new[] { 1ul, 5ul, 1_024ul, 40_000ul, 1ul << 30 })
        {
            Directory.CreateDirectory(folders.FoldersOf(number)[0]);
            await File.WriteAllTextAsync(folders.LinkPath(number), "linked but not recorded", Stop);
        }

        await store.ReopenAsync();
        Assert.Empty(store.DraftFiles());
        Assert.Single(store.MessageFiles());
        await store.DeliverAsync("next", Alice);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("acknowledged", await ContentAsync(inbox, 1));
        Assert.Equal("next", await ContentAsync(inbox, 2));
    }

    [Fact]
    public async Task An_unrecorded_message_is_removed_at_start_even_if_later_ones_were_recorded()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("first", Alice);
        var waiting = await store.DraftAsync("written, never recorded");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => store.Engine.DeliverAsync(waiting, [Alice, Bob], new CancellationToken(canceled: true)).AsTask());
        await store.DeliverAsync("later", Alice, Bob);
        Assert.Equal(4, store.MessageFiles().Length);

        // The draft is not disposed, as in a crash.
        await store.ReopenAsync();
        Assert.Equal(3, store.MessageFiles().Length);
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("first", await ContentAsync(inbox, 1));
        Assert.Equal("later", await ContentAsync(inbox, 2));
        await using var bobs = await store.MailboxAsync(Bob);
        Assert.Equal("later", await ContentAsync(bobs, 1));

        // A start checks the message files from the number OpenLink on. After a clean close, OpenLink equals NextLink, so there are no files to check.
        await store.DeliverAsync("again", Alice);

        // Without a reliable syncfs, a message's link is still open in its own batch. The next batch records that it is closed.
        await store.Engine.OpenUserAsync("carol@example.org", Stop);
        await store.CloseAsync();
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        Assert.Equal(5ul, database.GetNumber(StoreKeys.OpenLink));
        Assert.Equal(5ul, database.GetNumber(StoreKeys.NextLink));
    }

    [Fact]
    public async Task An_interrupted_removal_is_finished_at_start()
    {
        await using var store = await TestStore.OpenAsync();
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await store.AppendAsync(inbox, "expunged");
            await store.AppendAsync(inbox, "kept");
        }

        // Recreate the state of a crash after an expunge was written to the database, but before its file was removed.
        await store.CloseAsync();
        var folders = new StoreFolders(store.Data);
        using (var database = RocksDatabase.Open(folders.Database))
        {
            using var batch = new StoreBatch();
            ulong mailbox = 0;
            database.Scan(StoreTable.Mailboxes, StoreKeys.Name(Alice, "INBOX"), (_, value) =>
            {
                mailbox = StoreRecords.ReadMailbox(value).Id;
                return false;
            });
            batch.Delete(StoreTable.Messages, StoreKeys.Message(mailbox, 1));
            batch.Put(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Link, 0)), []);
            batch.Put(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Link, 1_000_000)), []);
            database.Write(batch, durable: true);
        }

        Assert.Equal(2, store.MessageFiles().Length);
        await store.ReopenAsync();
        await store.Engine.DrainGarbageAsync();
        Assert.Single(store.MessageFiles());
        await using var again = await store.MailboxAsync(Alice);
        Assert.Equal("kept", await ContentAsync(again, 2));

        // After the removal, the garbage table is empty.
        await store.CloseAsync();
        using var after = RocksDatabase.Open(folders.Database);
        Assert.False(HasAny(after, StoreTable.Garbage));
    }

    [Fact]
    public async Task A_deleted_mailbox_leaves_no_rows_behind()
    {
        await using var store = await TestStore.OpenAsync();
        var mail = await store.Engine.OpenUserAsync(Alice, Stop);
        await mail.CreateAsync("big", SpecialUse.None, Stop);
        await using (var big = await store.MailboxAsync(Alice, "big"))
        {
            await store.AppendAsync(big, "x");
            for (var i = 0; i < 11; i++)
            {
                await big.CopyAsync(Uids(big), "big", Stop);
            }
        }

        Assert.Equal(2_048, store.MessageFiles().Length);
        await mail.DeleteAsync("big", Stop);
        await store.CloseAsync();
        Assert.Empty(store.MessageFiles());
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        Assert.False(HasAny(database, StoreTable.Messages));
        Assert.False(HasAny(database, StoreTable.Structures));
        Assert.False(HasAny(database, StoreTable.Garbage));
    }

    [Fact]
    public async Task Uidvalidity_only_grows_even_when_the_clock_goes_back()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 5, 1, 0, 0, 0, TimeSpan.Zero));
        await using var store = await TestStore.OpenAsync(time: clock);
        uint last;
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.True(inbox.Snapshot.UidValidity >= clock.GetUtcNow().ToUnixTimeSeconds());
            last = inbox.Snapshot.UidValidity;
        }

        await store.CloseAsync();
        await using var past = await store.WithTimeAsync(new FakeTimeProvider(new DateTimeOffset(2001, 1, 1, 0, 0, 0, TimeSpan.Zero)));
        var mail = await past.Engine.OpenUserAsync(Alice, Stop);
        await mail.CreateAsync("later", SpecialUse.None, Stop);
        await using var later = await past.MailboxAsync(Alice, "later");
        Assert.True(later.Snapshot.UidValidity > last);
    }

    [Fact]
    public async Task A_folder_in_use_is_refused_in_one_sentence()
    {
        await using var store = await TestStore.OpenAsync();
        var error = await Assert.ThrowsAsync<StoreBusyException>(() => OpenAgainAsync(store.Data));
        Assert.Contains("in use by another process", error.Message, StringComparison.Ordinal);
        Assert.Contains(store.Data, error.Message, StringComparison.Ordinal);
        await store.DeliverAsync("undisturbed", Alice);
    }

    [Fact]
    public async Task A_folder_that_cannot_be_created_is_refused_in_one_sentence()
    {
        await using var store = await TestStore.OpenAsync();
        var file = Path.Combine(store.Data, "file");
        await File.WriteAllTextAsync(file, "", Stop);
        var error = await Assert.ThrowsAsync<StoreUnusableException>(() => OpenAgainAsync(Path.Combine(file, "below")));
        Assert.Contains("cannot be made or written", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreUnusableException>(() => OpenAgainAsync(""));
    }

    [Fact]
    public async Task A_newer_layout_is_refused_and_not_changed()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("precious", Alice);
        await store.CloseAsync();
        using (var database = RocksDatabase.Open(new StoreFolders(store.Data).Database))
        {
            using var batch = new StoreBatch();
            batch.Put(StoreTable.Default, StoreKeys.Layout, BitConverter.GetBytes(StoreLayout.Version + 1));
            batch.Delete(StoreTable.Default, StoreKeys.NextLink);
            database.Write(batch, durable: true);
        }

        var error = await Assert.ThrowsAsync<StoreUnusableException>(store.ReopenAsync);
        Assert.Contains($"layout {StoreLayout.Version + 1}", error.Message, StringComparison.Ordinal);
        Assert.Single(store.MessageFiles());
    }

    [Theory]
    [InlineData(EngineKind.Hashed, 1, 3)]
    [InlineData(EngineKind.Hashed, 2, 3)]
    [InlineData(EngineKind.Maildir, 4, 5)]
    public async Task An_older_layout_is_upgraded_so_that_older_programs_refuse_it(EngineKind kind, int version, int upgraded)
    {
        await using var store = await TestStore.OpenAsync(options => options.Engine = kind);
        await store.DeliverAsync("old", Alice);
        await store.CloseAsync();
        WriteLayout(store, version);
        await store.ReopenAsync();
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            Assert.Equal("old", await ContentAsync(inbox, 1));
        }

        await store.CloseAsync();
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        Assert.Equal(BitConverter.GetBytes(upgraded), database.Get(StoreTable.Default, StoreKeys.Layout));
    }

    private static void WriteLayout(TestStore store, int version)
    {
        using var database = RocksDatabase.Open(new StoreFolders(store.Data).Database);
        using var batch = new StoreBatch();
        batch.Put(StoreTable.Default, StoreKeys.Layout, BitConverter.GetBytes(version));
        database.Write(batch, durable: true);
    }

    [Fact]
    public async Task Mail_without_its_database_is_not_deleted()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("precious", Alice);
        await store.CloseAsync();
        Directory.Delete(Path.Combine(store.Data, "db"), recursive: true);
        var error = await Assert.ThrowsAsync<StoreDamagedException>(store.ReopenAsync);
        Assert.Contains("missing", error.Message, StringComparison.Ordinal);
        Assert.Single(store.MessageFiles());
    }

    [Fact]
    public void All_errors_of_the_options_are_reported_together()
    {
        var options = new StoreOptions { SyncThreads = 0, MaxMailboxes = 2, MaxMessageOctets = 0 };
        string[] errors = [.. options.Validate("Stores:0")];
        Assert.Equal(4, errors.Length);
        Assert.All(errors, error => Assert.StartsWith("Stores:0:", error, StringComparison.Ordinal));
        Assert.Empty(new StoreOptions { Data = "x" }.Validate("Store"));
    }

    private static async Task OpenAgainAsync(string data)
    {
        await using var engine = await StoreEngine.OpenAsync(
            new StoreOptions { Data = data }, new SizeAnalyzer(), NullLogger.Instance, TimeProvider.System, Stop);
    }

    private static bool HasAny(StoreDatabase database, StoreTable table)
    {
        var any = false;
        database.Scan(table, [], (_, _) =>
        {
            any = true;
            return false;
        });
        return any;
    }
}
