namespace MailProxy.Store.Engine.Heap;

/// <summary>Appends records to a file. Records are collected in memory, so that a commit group usually needs a single write.</summary>
/// <param name="file">The writer closes this file.</param>
/// <param name="length">The position of the first new record.</param>
/// <param name="direct">The same file, opened for direct writes (O_DIRECT). The writer closes it too.</param>
internal sealed class RecordWriter(DiskFiles files, SafeFileHandle file, long length, DirectFile? direct = null) : IDisposable
{
    private const int FlushOctets = 1 << 20;
    private const int Block = DirectFile.BlockOctets;

    // Writes of at least this many octets use O_DIRECT. Smaller writes go through the page cache, where their first reader finds them. With O_DIRECT, small
    // writes would also waste too much space, because they would be padded to whole blocks.
    private const int DirectOctets = 32 * 1024;

    private static readonly byte[] Zeros = new byte[Block];

    private Memory<byte> _buffer = DirectFile.Allocate(64 * 1024);
    private int _buffered;
    private long _written = length;

    // True after a failed write. The file may then have partly written data beyond the position _written.
    private bool _isTorn;

    /// <summary>The position after the last record.</summary>
    public long End => _written + _buffered;

    // The buffer's blocks must line up with the file's blocks, so the first record may begin inside a block.
    private Span<byte> Records => _buffer.Span[(int)(_written % Block)..];

    /// <summary>Adds a record, and returns its position.</summary>
    /// <exception cref="IOException">The record was not added.</exception>
    public long Add(HeapRecordKind kind, ulong blob, ReadOnlySpan<byte> payload)
    {
        if (_buffered >= FlushOctets)
        {
            Flush();
        }

        var (offset, needed) = (End, _buffered + HeapRecord.HeadOctets + payload.Length);
        if (needed > Records.Length)
        {
            var larger = DirectFile.Allocate(Block + needed + (needed / 2));
            _buffer.CopyTo(larger);
            _buffer = larger;
        }

        HeapRecord.Of(kind, blob, payload).Write(Records[_buffered..]);
        payload.CopyTo(Records[(_buffered + HeapRecord.HeadOctets)..]);
        _buffered = needed;
        return offset;
    }

    /// <summary>Adds a commit group's database rows as its last record, and writes all buffered records to the file.</summary>
    /// <exception cref="IOException">The records stay in memory.</exception>
    public void Commit(ReadOnlySpan<byte> rows)
    {
        // Direct writes need whole blocks, so a blob of zeros pads the group. The padding must come before the rows, not after them. Crash recovery takes any
        // record after the rows as proof that the rows were synced.
        if (direct is not null && _buffered >= DirectOctets)
        {
            Add(HeapRecordKind.Blob, 0, Zeros.AsSpan(0, ToBlockEnd(End + (2 * HeapRecord.HeadOctets) + rows.Length)));
        }

        Add(HeapRecordKind.Rows, 0, rows);
        Flush();
    }

    /// <exception cref="IOException">The records stay in memory.</exception>
    public void Flush()
    {
        _isTorn = true;
        var records = Records[.._buffered];
        var (start, end) = (ToBlockEnd(_written), _buffered - (int)(End % Block));
        if (_buffered >= DirectOctets && direct?.TryWrite(records[start..end], _written + start) == true)
        {
            files.Write(file, records[..start], _written);
            files.Write(file, records[end..], _written + end);
        }
        else
        {
            files.Write(file, records, _written);
        }

        (_written, _buffered, _isTorn) = (End, 0, false);
    }

    public void Sync() => files.Sync(file);

    /// <summary>Removes all records at or after a position. Returns true if the file became shorter.</summary>
    public bool CutAt(long offset)
    {
        var mustCut = _isTorn || offset < _written;
        (_written, _buffered) = offset < _written ? (offset, 0) : (_written, (int)(offset - _written));
        if (mustCut)
        {
            files.Truncate(file, _written);
            _isTorn = false;
        }

        return mustCut;
    }

    public void Dispose()
    {
        direct?.Dispose();
        file.Dispose();
    }

    private static int ToBlockEnd(long offset) => (int)(-offset & (Block - 1));
}
