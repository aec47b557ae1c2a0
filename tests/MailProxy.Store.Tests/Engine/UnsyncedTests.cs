using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Engine.Hashed;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>Small messages are acknowledged as soon as their content is in the database. Their files are synced later.</summary>
public sealed class UnsyncedTests() : EngineTests(EngineKind.Hashed)
{
    private const string Content = "From: a@example.net\r\n\r\nSmall, and nobody has synced its file.\r\n";

    // The fake clock is stopped, so that no sync starts by itself.
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UnixEpoch.AddYears(56));

    [Theory]
    [InlineData("gone")]
    [InlineData("empty")]
    [InlineData("half")]
    [InlineData("other")]
    [InlineData("longer")]
    [InlineData("folder")]
    [InlineData("untouched")]
    public async Task A_message_whose_file_was_lost_in_a_crash_is_restored(string loss)
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await using var crashed = store.Crashed();
        var file = Assert.Single(crashed.MessageFiles());
        switch (loss)
        {
            case "gone":
                File.Delete(file);
                break;
            case "folder":
                Directory.Delete(Path.Combine(crashed.Data, "messages", "00"), recursive: true);
                break;
            case "untouched":
                break;
            default:
                await File.WriteAllTextAsync(
                    file, loss switch { "empty" => "", "half" => Content[..20], "other" => new string('\0', Content.Length), _ => Content + Content }, Stop);
                break;
        }

        await crashed.ReopenAsync();
        await using (var inbox = await crashed.MailboxAsync(Alice))
        {
            Assert.Equal(Content, await ContentAsync(inbox, Assert.Single(Uids(inbox))));
        }

        // The file has the content again, so the copy in the database is no longer needed.
        await crashed.CloseAsync();
        Assert.Equal(0, Rows(crashed));
        Assert.Equal(Content, await File.ReadAllTextAsync(Assert.Single(crashed.MessageFiles()), Stop));
    }

    [Fact]
    public async Task An_empty_message_is_restored_too()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync("", Alice);
        await using var crashed = store.Crashed();
        File.Delete(Assert.Single(crashed.MessageFiles()));
        await crashed.ReopenAsync();
        await using var inbox = await crashed.MailboxAsync(Alice);
        Assert.Equal("", await ContentAsync(inbox, Assert.Single(Uids(inbox))));
    }

    [Fact]
    public async Task Small_messages_are_not_synced_one_by_one()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await store.AppendAsync(inbox, Content);
            Assert.Equal(Content, await ContentAsync(inbox, 1));
            Assert.Equal(Content, await ContentAsync(inbox, 2));
        }

        Assert.Equal(0, store.Engine.Counters.FileSyncs);
        Assert.Equal(0, store.Engine.Counters.FolderSyncs);

        // With several recipients, several links share one file. That file must be synced before the database batch is written.
        await store.DeliverAsync(Content, Alice, Bob);
        Assert.Equal(1, store.Engine.Counters.FileSyncs);
        Assert.InRange(store.Engine.Counters.FolderSyncs, 1, 4);
        await using var crashed = store.Crashed();
        Assert.Equal(2, Rows(crashed));
    }

    [Theory]
    [InlineData(16 * 1024, 1)]
    [InlineData((16 * 1024) + 1, 0)]
    public async Task A_message_that_was_not_in_memory_is_synced_before_its_batch(int octets, int rows)
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(new string('x', octets), Alice);
        Assert.Equal(1 - rows, store.Engine.Counters.FileSyncs);
        await using var crashed = store.Crashed();
        Assert.Equal(rows, Rows(crashed));
    }

    [Fact]
    public async Task Rows_are_deleted_after_a_second_and_when_the_store_stops()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await store.DeliverAsync(Content, Bob);
        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Equal(0, store.Engine.Counters.FileSystemSyncs);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        await ForSyncsAsync(store.Engine.Counters.Files, 1);

        // The timer starts again for the next message.
        await store.DeliverAsync(Content, Alice);
        await Eventually.TrueAsync(
            () => store.Engine.Counters.FileSystemSyncs >= 2, () => "The timer did not start again.", () => _clock.Advance(TimeSpan.FromSeconds(1)));

        await store.DeliverAsync(Content, Alice);
        await store.CloseAsync();
        Assert.Equal(0, Rows(store));
    }

    [Fact]
    public async Task Many_octets_are_synced_at_once()
    {
        await using var store = await OpenAsync();
        string content = new('x', 16 * 1024);
        await Task.WhenAll(Enumerable.Range(0, 512).Select(i => store.DeliverAsync(content, $"user{i % 20}@example.org")));
        await ForSyncsAsync(store.Engine.Counters.Files, 1);
    }

    [Fact]
    public async Task A_copy_has_its_content_after_the_row_was_deleted()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await using var inbox = await store.MailboxAsync(Alice);
        await inbox.CopyAsync([1], "INBOX", Stop);
        Assert.Equal(1, store.Engine.Counters.FileSyncs);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await ForSyncsAsync(store.Engine.Counters.Files, 1);

        // After a restart the file is durable, so copying the message needs no sync.
        var before = store.Engine.Counters.FileSyncs;
        await store.CloseAsync();
        await store.ReopenAsync();
        await using var again = await store.MailboxAsync(Alice);
        await again.CopyAsync([1], "INBOX", Stop);
        Assert.Equal(1, before);
        Assert.Equal(0, store.Engine.Counters.FileSyncs);
        Assert.Equal(Content, await ContentAsync(again, 3));
    }

    [Fact]
    public async Task Restoring_a_message_does_not_change_its_copy()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await inbox.CopyAsync([1], "INBOX", Stop);
        }

        await using var crashed = store.Crashed();
        File.Delete(crashed.MessageFiles().Order(StringComparer.Ordinal).First());
        await crashed.ReopenAsync();
        await using var both = await crashed.MailboxAsync(Alice);
        Assert.Equal(Content, await ContentAsync(both, 1));
        Assert.Equal(Content, await ContentAsync(both, 2));
    }

    [Fact]
    public async Task A_message_that_was_expunged_before_a_crash_is_not_restored()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Content, Alice);
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await inbox.ExpungeAsync([1], Stop);
        }

        await store.Engine.DrainGarbageAsync();
        await using var crashed = store.Crashed();
        Assert.Equal(1, Rows(crashed));
        await crashed.ReopenAsync();
        await crashed.Engine.DrainGarbageAsync();
        await using var none = await crashed.MailboxAsync(Alice);
        Assert.Empty(Uids(none));
        Assert.Empty(crashed.MessageFiles());
    }

    [Fact]
    public async Task After_a_failed_sync_rows_stay_and_later_messages_are_synced_one_by_one()
    {
        using var folder = new TempDirectory();
        using var database = RocksDatabase.Open(Path.Combine(folder.Path, "db"));
        var counters = new DiskFiles();
        var log = new RecordingLogger();
        using (var deferredSync = new DeferredSync(database, () => throw new IOException("gone bad", 5), counters, log, _clock))
        {
            Put(database, 7);
            deferredSync.Add(7, 1);
            Assert.True(deferredSync.HasRoom);
            deferredSync.SyncSoon();
            await Eventually.TrueAsync(() => !deferredSync.HasRoom);

            Assert.True(deferredSync.Has(7));
        }

        Assert.Contains("Check the disk, then restart", Assert.Single(log.Entries).Text, StringComparison.Ordinal);
        Assert.NotNull(database.Get(StoreTable.Unsynced, StoreKeys.Number(7)));
        Assert.Equal(0, counters[DiskCount.FileSystemSyncs]);
    }

    [Fact]
    public async Task Rows_are_limited_until_the_next_sync()
    {
        using var folder = new TempDirectory();
        using var database = RocksDatabase.Open(Path.Combine(folder.Path, "db"));
        var counters = new DiskFiles();
        using var slow = new ManualResetEventSlim();
        using var deferredSync = new DeferredSync(database, slow.Wait, counters, NullLogger.Instance, _clock);
        Put(database, 1);
        deferredSync.Add(1, (int)DeferredSync.MostOctets - 1);
        Assert.True(deferredSync.HasRoom);
        Put(database, 2);
        deferredSync.Add(2, 1);
        Assert.False(deferredSync.HasRoom);
        slow.Set();
        await Eventually.TrueAsync(() => deferredSync.HasRoom);
    }

    [Fact]
    public void Without_a_sync_of_the_file_system_there_are_no_rows()
    {
        using var folder = new TempDirectory();
        using var database = RocksDatabase.Open(Path.Combine(folder.Path, "db"));
        using var deferredSync = new DeferredSync(database, null, new DiskFiles(), NullLogger.Instance, _clock);
        Assert.False(deferredSync.HasRoom);
    }

    // Skips the test where syncfs is not reliable.
    private async Task<TestStore> OpenAsync()
    {
        var store = await TestStore.OpenAsync(time: _clock);
        using var sync = FileSystemSync.TryOpen(store.Data);
        if (sync is null)
        {
            await store.DisposeAsync();
            Assert.Skip($"{store.Data} is on a file system whose sync is not relied on.");
        }

        return store;
    }

    private static void Put(StoreDatabase database, ulong link)
    {
        using var batch = new StoreBatch();
        batch.Put(StoreTable.Unsynced, StoreKeys.Number(link), "x"u8);
        database.Write(batch, durable: true);
    }

    private static int Rows(TestStore closed)
    {
        using var database = RocksDatabase.Open(new StoreFolders(closed.Data).Database);
        var count = 0;
        database.Scan(StoreTable.Unsynced, [], (_, _) => ++count > 0);
        return count;
    }

    private static async Task ForSyncsAsync(DiskFiles counters, int count)
    {
        await Eventually.TrueAsync(() => counters[DiskCount.FileSystemSyncs] >= count);
    }
}
