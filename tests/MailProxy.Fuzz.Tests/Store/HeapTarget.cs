using System.Buffers.Binary;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Repair;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>
/// Reads a file of the heap as verify, repair and a start without an index do. The input's first octet says which file it is. In the rest, a checksum of 0
/// stands for the right one, so that mutations get past the checksums, and can still break them.
/// </summary>
internal sealed class HeapTarget : FuzzTarget
{
    // After this many inputs, the index begins anew, because deleted rows slow it down.
    private const int InputsPerIndex = 500;

    private readonly TempDirectory _folder = new();
    private RocksDatabase? _index;
    private int _inputs;

    public override string[] Traced => ["Store.Engine.Heap", "Store.Engine.Database.StoreBatch", "Store.Engine.Blobs"];

    // Each message that is set aside takes a buffer of 64 KB for its file, and may have only 25 octets.
    public override (long Fixed, long PerOctet) Allowance => (4 << 20, 4_000);

    public override IEnumerable<byte[]> Seeds()
    {
        using var store = new ScratchStore();
        store.NextUser();
        store.FillAsync("alice@example.org").GetAwaiter().GetResult();
        store.Close();
        var segment = File.ReadAllBytes(new HeapFiles(new(store.Data)).PathOf(1, HeapFiles.Segment));
        List<byte[]> records = [];
        for (var at = 0; HeapRecord.Read(segment.AsSpan(at)) is { } record; at += HeapRecord.HeadOctets + record.Length)
        {
            // Padding is cut short, because nearly all mutations would hit it.
            var length = record is { Kind: HeapRecordKind.Blob, Blob: 0 } ? Math.Min(record.Length, 8) : record.Length;
            records.Add(segment[at..(at + HeapRecord.HeadOctets + length)]);
            BinaryPrimitives.WriteInt32LittleEndian(records[^1].AsSpan(4), length);
            records[^1].AsSpan(16..24).Clear();
        }

        return
            from file in Enumerable.Range(0, 4)
            from count in (int[])[2, 5, records.Count]
            select (byte[])[(byte)file, .. records.TakeLast(count).SelectMany(record => record)];
    }

    public override IEnumerable<string> Words() =>
        ["BLOB", "ROWS", "\0\0\0\0\0\0\0\0", "ROWS" + new string('\0', 20), "BLOB\u0001\0\0\0\u0009" + new string('\0', 15) + "x"];

    public override void Reset()
    {
        if (_inputs++ % InputsPerIndex == 0)
        {
            _index?.Dispose();
            Remove(_folder.File("index"));
            _index = RocksDatabase.Open(_folder.File("index"));
        }

        using var batch = new StoreBatch();
        _index!.ReadAll(StoreTable.Blobs, [], (key, _) => key.ToArray()).ForEach(key => batch.Delete(StoreTable.Blobs, key));
        batch.Delete(StoreTable.Default, StoreKeys.HeapEnd);
        _index.Write(batch, durable: false);
        Remove(_folder.File("data"));
    }

    public override void Run(byte[] input)
    {
        if (input.Length == 0)
        {
            return;
        }

        var folders = new StoreFolders(_folder.File("data"));
        using var files = new HeapFiles(folders);
        System.IO.Directory.CreateDirectory(files.Folder);
        var last = input[0] % 4 == 1 ? 2u : 1u;
        File.WriteAllBytes(files.PathOf(last, HeapFiles.Segment), []);
        File.WriteAllBytes(files.PathOf(1, input[0] % 4 == 2 ? HeapFiles.Checkpoint : HeapFiles.Segment), Coverage.Without(() => Seal(input[1..])));
        var reached = input[0] % 4 == 3 ? new HeapPosition(1, input.Length - 1) : default;
        var loose = new LooseBlobs(new SetAside(folders, TimeProvider.System), SingleInstance.Delivery);
        _ = HeapSalvage.FindDamage(files, new(last, long.MaxValue)).ToList();
        try
        {
            new HeapReplay(files, _index!, NullLogger.Instance).Run(reached, loose);
        }
        catch (StoreDamagedException)
        {
            new HeapSalvage(files, _index!, loose, _ => { }).Replay(reached);
        }
    }

    public override void Dispose()
    {
        _index?.Dispose();
        _folder.Dispose();
        base.Dispose();
    }

    // Goes backwards, because a payload may contain what looks like a record.
    private static byte[] Seal(byte[] file)
    {
        for (var at = file.Length - HeapRecord.HeadOctets; at >= 0; at--)
        {
            var record = file.AsSpan(at);
            if (!record.StartsWith("BLOB"u8) && !record.StartsWith("ROWS"u8))
            {
                continue;
            }

            var length = BinaryPrimitives.ReadUInt32LittleEndian(record[4..]);
            if (length <= record.Length - HeapRecord.HeadOctets)
            {
                Fill(record[16..], record.Slice(HeapRecord.HeadOctets, (int)length));
            }

            Fill(record[20..], record[..20]);
        }

        return file;

        static void Fill(Span<byte> checksum, ReadOnlySpan<byte> of)
        {
            if (BinaryPrimitives.ReadUInt32LittleEndian(checksum) == 0)
            {
                BinaryPrimitives.WriteUInt32LittleEndian(checksum, Crc32C.Of(of));
            }
        }
    }

    private static void Remove(string folder)
    {
        if (System.IO.Directory.Exists(folder))
        {
            System.IO.Directory.Delete(folder, recursive: true);
        }
    }
}
