using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Repair;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Store.Tests.Repair;

/// <summary>Records whose checksums are right, but which no store has written.</summary>
public sealed class MalformedHeapTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly HeapFiles _files;
    private readonly LooseBlobs _loose;
    private readonly RocksDatabase _index;

    public MalformedHeapTests()
    {
        _files = new(new(_folder.Path));
        _loose = new(new SetAside(new(_folder.Path), TimeProvider.System), SingleInstance.Delivery);
        _index = RocksDatabase.Open(_folder.File("db"));
        Directory.CreateDirectory(_files.Folder);
    }

    private string Segment => _files.PathOf(1, HeapFiles.Segment);

    // A cut head, a cut key, a cut value, two impossible lengths, an unknown table, a short row of a blob, an unknown kind, and a blob in a checkpoint.
    [Theory]
    [InlineData("0001", HeapFiles.Segment)]
    [InlineData("0001", HeapFiles.Checkpoint)]
    [InlineData("0002000000000061", HeapFiles.Segment)]
    [InlineData("0001000200000061" + "62", HeapFiles.Segment)]
    [InlineData("000100FFFFFF7F61", HeapFiles.Segment)]
    [InlineData("000100FEFFFFFF61", HeapFiles.Segment)]
    [InlineData("FF01000000000061", HeapFiles.Segment)]
    [InlineData("0D01000100000061" + "62", HeapFiles.Segment)]
    [InlineData("", HeapFiles.Segment, 7u)]
    [InlineData("6162", HeapFiles.Checkpoint, (uint)HeapRecordKind.Blob)]
    public void Unreadable_rows_are_damage_and_a_repair_goes_past_them(string rows, string file, uint kind = (uint)HeapRecordKind.Rows)
    {
        File.WriteAllBytes(Segment, []);
        byte[] octets = [.. Record((HeapRecordKind)kind, Convert.FromHexString(rows)), .. Rows("later"u8, [1])];
        File.WriteAllBytes(_files.PathOf(1, file), octets);

        Assert.Throws<StoreDamagedException>(() => new HeapReplay(_files, _index, NullLogger.Instance).Run(default, _loose));
        new HeapSalvage(_files, _index, _loose, _ => { }).Replay(default);

        Assert.Equal([1], _index.Get(StoreTable.Default, "later"u8.ToArray()));
        Assert.Equal(octets, File.ReadAllBytes(_files.PathOf(1, file)));
    }

    [Fact]
    public void Unreadable_rows_at_the_end_are_not_cut_off_as_an_unfinished_write()
    {
        File.WriteAllBytes(Segment, Record(HeapRecordKind.Rows, [0xFF]));

        Assert.Throws<StoreDamagedException>(() => new HeapReplay(_files, _index, NullLogger.Instance).Run(default, _loose));
        Assert.Single(HeapSalvage.FindDamage(_files, new(1, long.MaxValue)));
    }

    [Fact]
    public void Rows_cannot_say_how_far_the_replay_has_come()
    {
        File.WriteAllBytes(Segment, Rows(StoreKeys.HeapEnd, [1]));

        new HeapSalvage(_files, _index, _loose, _ => { }).Replay(default);

        Assert.Null(_index.Get(StoreTable.Default, StoreKeys.HeapEnd));
    }

    [Fact]
    public void Many_bad_headers_take_memory_in_proportion_to_the_file()
    {
        byte[] pair = [.. Enumerable.Repeat((byte)0xFF, HeapRecord.HeadOctets), .. Rows("a"u8, [])];
        File.WriteAllBytes(Segment, [.. Enumerable.Repeat(pair, 2_000).SelectMany(octets => octets)]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(2_000, HeapBatch.ReadAll(_files.Disk, Segment).Count(batch => batch is { Rows: not null, DamagedAt: not null }));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50 * 2_000 * pair.Length);
    }

    public void Dispose()
    {
        _index.Dispose();
        _files.Dispose();
        _folder.Dispose();
    }

    private static byte[] Rows(ReadOnlySpan<byte> key, byte[] value)
    {
        using var batch = new StoreBatch();
        batch.Put(StoreTable.Default, key, value);
        return Record(HeapRecordKind.Rows, batch.Octets.ToArray());
    }

    private static byte[] Record(HeapRecordKind kind, byte[] payload)
    {
        var head = new byte[HeapRecord.HeadOctets];
        HeapRecord.Of(kind, 0, payload).Write(head);
        return [.. head, .. payload];
    }
}
