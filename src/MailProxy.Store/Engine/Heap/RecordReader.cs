namespace MailProxy.Store.Engine.Heap;

/// <summary>Reads the records of a file one after the other.</summary>
internal sealed class RecordReader(DiskFiles files, string path, long offset = 0) : IDisposable
{
    // A search for the end of a bad header's payload may go through the whole file. After this many searches in vain, the next good header is believed.
    private const int MaxLongSearches = 16;

    private readonly SafeFileHandle _file = files.Open(path);
    private byte[] _payload = [];
    private byte[]? _rest;
    private long _restOffset;
    private int _longSearches;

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

    /// <summary>True if <see cref="MoveNext"/> has stopped at a header that is whole, but wrong. False at a record that the file's end cuts.</summary>
    public bool IsAtBadHeader => ReadHead(End) is { Length: HeapRecord.HeadOctets } head && HeapRecord.Read(head) is null;

    /// <summary>Goes past a bad header, so that <see cref="MoveNext"/> finds the next record, if there is one.</summary>
    /// <returns>True if the header's length or its checksum of the payload is still right. What a crash leaves does not look like that.</returns>
    public bool SkipBadHeader()
    {
        var (head, start, length) = (ReadHead(End), End + HeapRecord.HeadOctets, RandomAccess.GetLength(_file));
        var (stated, checksum) = (BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(4)), BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(16)));

        // A message may contain what looks like records. So the header's own fields are believed first.
        if (head.AsSpan().ContainsAnyExcept((byte)0) && (start + stated == length || HeapRecord.Read(ReadHead(start + stated)) is not null))
        {
            End = start + stated;
            return true;
        }

        var rest = ReadRest(start, length);
        (int? first, var crc, var summed) = (null, 0u, 0);
        for (var at = 0; at <= rest.Length && (first is null || _longSearches < MaxLongSearches); at++)
        {
            if (at == rest.Length || (rest[at] is (byte)'B' or (byte)'R' && HeapRecord.Read(rest[at..]) is not null))
            {
                (first, crc, summed) = (first ?? at, Crc32C.Of(rest[summed..at], crc), at);
                if (crc == checksum && at > 0)
                {
                    End = start + at;
                    return true;
                }
            }
        }

        _longSearches++;
        End = start + first!.Value;
        return false;
    }

    /// <summary>Reads the current record's payload, which is valid until the next call. Returns false if the payload is damaged.</summary>
    public bool TryReadPayload(out ReadOnlySpan<byte> payload)
    {
        if (_payload.Length < Record.Length)
        {
            _payload = new byte[Math.Max(Record.Length, Math.Min(2 * _payload.Length, Blobs.Piece.MaxOctets))];
        }

        payload = _payload.AsSpan(0, files.Read(_file, _payload.AsSpan(0, Record.Length), Offset + HeapRecord.HeadOctets));
        return Record.Matches(payload);
    }

    /// <summary>Like <see cref="TryReadPayload"/>, but also returns false if the record has no rows that the index can take.</summary>
    public bool TryReadRows(out ReadOnlySpan<byte> rows) => TryReadPayload(out rows) && Record.Kind == HeapRecordKind.Rows && HeapRows.AreReadable(rows);

    public void Dispose() => _file.Dispose();

    // The file's rest is read once, however many headers are bad.
    private ReadOnlySpan<byte> ReadRest(long start, long length)
    {
        if (_rest is null || start >= _restOffset + _rest.Length)
        {
            (_rest, _restOffset) = (new byte[Math.Min(length - start, Array.MaxLength)], start);
            files.Read(_file, _rest, start);
        }

        return _rest.AsSpan((int)(start - _restOffset));
    }

    private byte[] ReadHead(long at)
    {
        var head = new byte[HeapRecord.HeadOctets];
        return head[..files.Read(_file, head, at)];
    }
}
