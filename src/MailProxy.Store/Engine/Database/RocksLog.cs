namespace MailProxy.Store.Engine.Database;

/// <summary>
/// Reads RocksDB's write-ahead log or manifest (db/log_format.h). RocksDB itself stops at the first bad record, and does not say whether good ones follow.
/// <code>
/// file     = blocks of 32 KiB, each with whole fragments, and zeros if fewer than 7 octets are left
/// fragment = masked CRC-32C of type and payload (4), length (2), type (1), payload
/// type     = 1 a whole record / 2 its first part / 3 a middle part / 4 its last part / others: RocksDB's own notes
/// </code>
/// </summary>
internal static class RocksLog
{
    private const int BlockOctets = 32 * 1024;
    private const int HeadOctets = 7;
    private const byte Whole = 1, First = 2, Middle = 3, Last = 4;

    /// <param name="each">Gets every intact record, also those behind damage.</param>
    public static LogState Read(string path, Action<ReadOnlySpan<byte>>? each = null)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        using var record = new MemoryStream();
        var block = new byte[BlockOctets];
        var (goodEnd, isBroken, hasLater, isInRecord) = (0L, false, false, false);
        for (long start = 0; file.ReadAtLeast(block, BlockOctets, throwOnEndOfStream: false) is > 0 and var filled; start += filled)
        {
            for (var at = 0; at + HeadOctets <= filled;)
            {
                if (!TryReadFragment(block.AsSpan(at..filled), out var type, out var payload))
                {
                    (isBroken, isInRecord) = (true, false);
                    at++;
                    continue;
                }

                at += HeadOctets + payload.Length;
                if (type is Whole or First)
                {
                    record.SetLength(0);
                    isBroken |= isInRecord;
                    (hasLater, isInRecord) = (hasLater || isBroken, true);
                }

                record.Write(each is not null && isInRecord && type <= Last ? payload : []);
                if (type is Whole or Last && isInRecord)
                {
                    each?.Invoke(record.GetBuffer().AsSpan(0, (int)record.Length));
                    isInRecord = false;
                }

                goodEnd = isBroken || type is First or Middle ? goodEnd : start + at;
            }
        }

        // Zeros at a block's end belong to no record.
        return new(goodEnd, IsTorn: file.Length > goodEnd && (file.Length % BlockOctets != 0 || file.Length - goodEnd >= HeadOctets), hasLater);
    }

    /// <summary>
    /// Adds the writes of a record of the write-ahead log to a batch (db/write_batch.cc). A column family's number is that of its <see cref="StoreTable"/>,
    /// because the families are created in this order.
    /// </summary>
    public static void AddWrites(ReadOnlySpan<byte> record, StoreBatch batch)
    {
        const int SequenceAndCount = 12;
        const byte Delete = 0, Put = 1, DeleteInFamily = 4, PutInFamily = 5;
        for (var rest = record[Math.Min(SequenceAndCount, record.Length)..]; rest is [Delete or Put or DeleteInFamily or PutInFamily, ..];)
        {
            var kind = rest[0];
            rest = rest[1..];
            var table = kind is Delete or Put ? StoreTable.Default : (StoreTable)ReadNumber(ref rest);
            var key = ReadOctets(ref rest);
            var value = kind is Put or PutInFamily ? ReadOctets(ref rest).ToArray() : null;
            if (Enum.IsDefined(table))
            {
                batch.Set(table, key, value);
            }
        }
    }

    private static bool TryReadFragment(ReadOnlySpan<byte> rest, out byte type, out ReadOnlySpan<byte> payload)
    {
        int length = BinaryPrimitives.ReadUInt16LittleEndian(rest[4..]);
        type = rest[6];
        payload = default;
        if (type == 0 || HeadOctets + length > rest.Length)
        {
            return false;
        }

        payload = rest.Slice(HeadOctets, length);
        return uint.RotateRight(Crc32C.Of(rest.Slice(6, 1 + length)), 15) + 0xA282EAD8 == BinaryPrimitives.ReadUInt32LittleEndian(rest);
    }

    private static ReadOnlySpan<byte> ReadOctets(scoped ref ReadOnlySpan<byte> rest)
    {
        var length = ReadNumber(ref rest);
        var octets = rest[..length];
        rest = rest[length..];
        return octets;
    }

    // Seven bits in each octet, the lowest first. The highest bit says that more follow.
    private static int ReadNumber(scoped ref ReadOnlySpan<byte> rest)
    {
        for (int number = 0, shift = 0; ; shift += 7)
        {
            var octet = rest[0];
            rest = rest[1..];
            number |= (octet & 0x7F) << shift;
            if (octet < 0x80)
            {
                return number;
            }
        }
    }
}

/// <param name="GoodEnd">All records before this position are intact.</param>
/// <param name="IsTorn">True if the file goes on after that position.</param>
/// <param name="HasLaterRecords">True if an intact record begins after that position. A crash cannot cause this.</param>
internal readonly record struct LogState(long GoodEnd, bool IsTorn, bool HasLaterRecords);
