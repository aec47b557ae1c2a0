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

        var rest = new byte[Math.Min(length - start, Array.MaxLength)];
        files.Read(_file, rest, start);
        (int? first, var crc, var summed) = (null, 0u, 0);
        for (var at = 0; at <= rest.Length; at++)
        {
            if (at == rest.Length || (rest[at] is (byte)'B' or (byte)'R' && HeapRecord.Read(rest.AsSpan(at)) is not null))
            {
                (first, crc, summed) = (first ?? at, Crc32C.Of(rest.AsSpan(summed..at), crc), at);
                if (crc == checksum && at > 0)
                {
                    End = start + at;
                    return true;
                }
            }
        }

        End = start + first!.Value;
        return false;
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

    private byte[] ReadHead(long at)
    {
        var head = new byte[HeapRecord.HeadOctets];
        return head[..files.Read(_file, head, at)];
    }
}
