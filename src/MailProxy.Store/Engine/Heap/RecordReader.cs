namespace MailProxy.Store.Engine.Heap;

/// <summary>Reads the records of a file one after the other.</summary>
internal sealed class RecordReader(DiskFiles files, string path, long offset = 0) : IDisposable
{
    private readonly SafeFileHandle _file = files.Open(path);
    private byte[] _payload = [];

    public HeapRecord Record { get; private set; }

    /// <summary>The position of the current record.</summary>
    public long Offset { get; private set; }

    /// <summary>The position after the current record.</summary>
    public long End { get; private set; } = offset;

    /// <summary>True if nothing follows the current record.</summary>
    public bool IsAtEnd => End == RandomAccess.GetLength(_file);

    /// <summary>Goes to the next record. Returns false at the file's end, and if the record is incomplete or its header is damaged.</summary>
    public bool MoveNext()
    {
        Span<byte> head = stackalloc byte[HeapRecord.HeadOctets];
        if (HeapRecord.Read(head[..files.Read(_file, head, End)]) is not { } record || End + head.Length + record.Length > RandomAccess.GetLength(_file))
        {
            return false;
        }

        (Record, Offset, End) = (record, End, End + head.Length + record.Length);
        return true;
    }

    /// <summary>Reads the current record's payload, which is valid until the next call. Returns false if the payload is damaged.</summary>
    public bool TryReadPayload(out ReadOnlySpan<byte> payload)
    {
        if (_payload.Length < Record.Length)
        {
            _payload = new byte[Math.Max(Record.Length, Blobs.Piece.MaxOctets)];
        }

        payload = _payload.AsSpan(0, files.Read(_file, _payload.AsSpan(0, Record.Length), Offset + HeapRecord.HeadOctets));
        return Record.Matches(payload);
    }

    public void Dispose() => _file.Dispose();
}
