namespace MailProxy.Store.Engine.Heap;

/// <summary>Appends records to a file. Records are collected in memory, so that a commit group usually needs a single write.</summary>
/// <param name="file">The writer closes this file.</param>
/// <param name="length">The position of the first new record.</param>
internal sealed class RecordWriter(DiskFiles files, SafeFileHandle file, long length) : IDisposable
{
    private const int FlushOctets = 1 << 20;

    private byte[] _buffer = new byte[64 * 1024];
    private int _buffered;
    private long _written = length;

    // After a failed write, the file may have a part of the buffer behind _written.
    private bool _isTorn;

    /// <summary>The position after the last record.</summary>
    public long End => _written + _buffered;

    /// <summary>Adds a record, and returns its position.</summary>
    /// <exception cref="IOException">The record was not added.</exception>
    public long Add(HeapRecordKind kind, ulong blob, ReadOnlySpan<byte> payload)
    {
        if (_buffered >= FlushOctets)
        {
            Flush();
        }

        var (offset, needed) = (End, _buffered + HeapRecord.HeadOctets + payload.Length);
        if (needed > _buffer.Length)
        {
            Array.Resize(ref _buffer, needed + (needed / 2));
        }

        HeapRecord.Of(kind, blob, payload).Write(_buffer.AsSpan(_buffered));
        payload.CopyTo(_buffer.AsSpan(_buffered + HeapRecord.HeadOctets));
        _buffered = needed;
        return offset;
    }

    /// <exception cref="IOException">The records stay in memory.</exception>
    public void Flush()
    {
        _isTorn = true;
        files.Write(file, _buffer.AsSpan(0, _buffered), _written);
        (_written, _buffered, _isTorn) = (End, 0, false);
    }

    public void Sync() => files.Sync(file);

    /// <summary>Removes all records from a position on. Returns true if the file became shorter.</summary>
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

    public void Dispose() => file.Dispose();
}
