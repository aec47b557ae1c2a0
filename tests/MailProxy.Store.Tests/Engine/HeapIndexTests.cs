using System.Text;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Engine.Heap;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class HeapIndexTests
{
    private static readonly byte[] Key = [1];

    [Fact]
    public void Every_read_sees_the_last_batch()
    {
        using var folder = new TempDirectory();
        using var index = new HeapIndex(RocksDatabase.Open(folder.Path));
        for (var round = 0; round < 300; round++)
        {
            // Some rounds have enough octets to wake the index's thread, which then races with the read.
            WriteLater(index, new string('x', round * 100));
            WriteLater(index, $"{round}");
            var value = round % 2 == 0 ? index.Get(StoreTable.Counters, Key) : index.ReadAll(StoreTable.Counters, [], (_, row) => row.ToArray())[0];
            Assert.Equal($"{round}", Encoding.ASCII.GetString(value!));
        }
    }

    [Fact]
    public void A_write_comes_after_the_waiting_batches_and_closing_writes_the_rest()
    {
        using var folder = new TempDirectory();
        using (var index = new HeapIndex(RocksDatabase.Open(folder.Path)))
        {
            WriteLater(index, "old");
            using var batch = new StoreBatch();
            batch.Delete(StoreTable.Counters, Key);
            index.Write(batch, durable: true);
            Assert.Null(index.Get(StoreTable.Counters, Key));
            WriteLater(index, "last");
        }

        using var database = RocksDatabase.Open(folder.Path);
        Assert.Equal("last"u8.ToArray(), database.Get(StoreTable.Counters, Key));
    }

    [Fact]
    public async Task After_a_failed_write_nothing_is_read_or_accepted()
    {
        using var index = new HeapIndex(new FullDatabase());
        WriteLater(index, "one");
        Assert.Equal("A batch is in the heap, but not in its index: No space left on device", await index.Lost.WaitAsync(Stop));
        Assert.True(Assert.Throws<StoreFaultException>(() => index.Get(StoreTable.Counters, Key)).IsTemporary);
        Assert.Equal(DatabaseFault.Unknown, Assert.Throws<DatabaseException>(index.MustWork).Fault);
    }

    [Fact]
    public async Task After_a_failed_write_a_refused_group_does_not_reach_the_heap()
    {
        using var folder = new TempDirectory();
        var folders = new StoreFolders(folder.Path);
        folders.Create();
        Directory.CreateDirectory(folders.Heap);
        using var index = new HeapIndex(new FullDatabase());
        using var heap = new HeapBlobs(new(folders), index, new(), new(1, 0));
        using var batch = new StoreBatch();
        heap.Write(batch, durable: true);
        await index.Lost.WaitAsync(Stop);
        var segment = heap.Files.PathOf(1, HeapFiles.Segment);
        var length = new FileInfo(segment).Length;
        Assert.Throws<DatabaseException>(() => heap.Write(batch, durable: true));
        Assert.Equal(length, new FileInfo(segment).Length);
    }

    private static void WriteLater(HeapIndex index, string value)
    {
        using var batch = new StoreBatch();
        batch.Put(StoreTable.Counters, Key, Encoding.ASCII.GetBytes(value));
        index.WriteLater(batch);
    }

    private sealed class FullDatabase : StoreDatabase
    {
        public override void Write(StoreBatch batch, bool durable) => throw new DatabaseException("No space left on device", null, DatabaseFault.DiskFull);

        public override byte[]? Get(StoreTable table, byte[] key) => null;

        public override void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each)
        {
        }

        public override bool TryReopen() => false;

        public override void Dispose()
        {
        }
    }
}
