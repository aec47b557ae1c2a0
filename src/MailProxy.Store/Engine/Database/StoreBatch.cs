namespace MailProxy.Store.Engine.Database;

/// <summary>
/// Database writes that take effect together or not at all. Each write is: table (1 octet), length of the key (2), length of the value (4; -1 deletes the
/// row), key, value. Batches are stored in this form in the heap's segments, and are sent in this form to a standby store.
/// </summary>
internal sealed class StoreBatch : IDisposable
{
    private const int HeadOctets = 7;

    private byte[] _octets = ArrayPool<byte>.Shared.Rent(16_384);

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Octets => _octets.AsMemory(0, Length);

    public void Put(StoreTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Add(table, key, value, value.Length);

    public void PutNumber(ReadOnlySpan<byte> key, ulong number)
    {
        Span<byte> value = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, number);
        Put(StoreTable.Default, key, value);
    }

    /// <summary>Writes a row, or deletes it if <paramref name="value"/> is null.</summary>
    public void Set(StoreTable table, ReadOnlySpan<byte> key, byte[]? value) => Add(table, key, value, value?.Length ?? -1);

    public void Delete(StoreTable table, ReadOnlySpan<byte> key) => Add(table, key, [], -1);

    /// <summary>Adds the writes of another batch.</summary>
    public void Append(ReadOnlySpan<byte> writes) => writes.CopyTo(Extend(writes.Length));

    public void Clear() => Length = 0;

    public BatchReader GetEnumerator() => new(Octets.Span);

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_octets);
        (_octets, Length) = ([], 0);
    }

    private void Add(StoreTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int valueLength)
    {
        var write = Extend(HeadOctets + key.Length + value.Length);
        write[0] = (byte)table;
        BinaryPrimitives.WriteUInt16LittleEndian(write[1..], checked((ushort)key.Length));
        BinaryPrimitives.WriteInt32LittleEndian(write[3..], valueLength);
        key.CopyTo(write[HeadOctets..]);
        value.CopyTo(write[(HeadOctets + key.Length)..]);
    }

    private Span<byte> Extend(int count)
    {
        if (Length + count > _octets.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(Length + count, 2 * Length));
            Octets.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_octets);
            _octets = larger;
        }

        Length += count;
        return _octets.AsSpan(Length - count, count);
    }

    /// <summary>Reads the writes of a batch in their order.</summary>
    internal ref struct BatchReader(ReadOnlySpan<byte> writes)
    {
        private ReadOnlySpan<byte> _rest = writes;

        public BatchWrite Current { get; private set; }

        public readonly bool IsAtEnd => _rest.IsEmpty;

        /// <summary>False at the end, and if the rest is no write, at which <see cref="MoveNext"/> would throw.</summary>
        public readonly bool HasWholeWrite => _rest.Length >= HeadOctets && BinaryPrimitives.ReadInt32LittleEndian(_rest[3..]) is >= -1 and var valueLength
            && Math.Max(0, valueLength) <= _rest.Length - HeadOctets - BinaryPrimitives.ReadUInt16LittleEndian(_rest[1..]);

        public readonly BatchReader GetEnumerator() => this;

        public bool MoveNext()
        {
            if (_rest.IsEmpty)
            {
                return false;
            }

            int keyLength = BinaryPrimitives.ReadUInt16LittleEndian(_rest[1..]);
            var valueLength = BinaryPrimitives.ReadInt32LittleEndian(_rest[3..]);
            var value = _rest.Slice(HeadOctets + keyLength, Math.Max(0, valueLength));
            Current = new((StoreTable)_rest[0], _rest.Slice(HeadOctets, keyLength), value, valueLength < 0);
            _rest = _rest[(HeadOctets + keyLength + value.Length)..];
            return true;
        }
    }
}

internal readonly ref struct BatchWrite(StoreTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeletion)
{
    public StoreTable Table { get; } = table;

    public ReadOnlySpan<byte> Key { get; } = key;

    public ReadOnlySpan<byte> Value { get; } = value;

    public bool IsDeletion { get; } = isDeletion;
}
