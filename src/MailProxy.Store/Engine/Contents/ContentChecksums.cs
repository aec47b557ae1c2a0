namespace MailProxy.Store.Engine.Contents;

/// <summary>
/// Makes a value of <see cref="StoreTable.Checksums"/>: the content's size (int64), and a CRC-32C for each block. With a checksum for each block, reading a
/// header does not read the attachments.
/// </summary>
internal sealed class ContentChecksums
{
    public const int BlockOctets = 64 * 1024;

    private readonly List<uint> _blocks = [];
    private long _size;

    public static long SizeOf(ReadOnlySpan<byte> row) => BinaryPrimitives.ReadInt64LittleEndian(row);

    public static uint OfBlock(ReadOnlySpan<byte> row, long block) =>
        BinaryPrimitives.ReadUInt32LittleEndian(row[(sizeof(long) + ((int)block * sizeof(uint)))..]);

    /// <summary>Reads a whole stream from its start.</summary>
    public static byte[] Of(Stream content)
    {
        var checksums = new ContentChecksums();
        using var buffer = MemoryPool<byte>.Shared.Rent(BlockOctets);
        for (content.Position = 0; content.Read(buffer.Memory.Span) is > 0 and var read;)
        {
            checksums.Add(buffer.Memory.Span[..read]);
        }

        return checksums.ToRow();
    }

    public void Add(ReadOnlySpan<byte> octets)
    {
        while (!octets.IsEmpty)
        {
            var within = (int)(_size % BlockOctets);
            if (within == 0)
            {
                _blocks.Add(0);
            }

            var count = Math.Min(octets.Length, BlockOctets - within);
            _blocks[^1] = Crc32C.Of(octets[..count], _blocks[^1]);
            _size += count;
            octets = octets[count..];
        }
    }

    public byte[] ToRow()
    {
        var row = new byte[sizeof(long) + (_blocks.Count * sizeof(uint))];
        BinaryPrimitives.WriteInt64LittleEndian(row, _size);
        for (var block = 0; block < _blocks.Count; block++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(row.AsSpan(sizeof(long) + (block * sizeof(uint))), _blocks[block]);
        }

        return row;
    }
}
