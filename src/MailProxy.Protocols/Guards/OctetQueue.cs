namespace MailProxy.Protocols.Guards;

/// <summary>Octets that wait. An empty queue has no buffer, so that an idle session needs none.</summary>
internal sealed class OctetQueue : IBufferWriter<byte>
{
    private byte[]? _buffer;
    private int _start;
    private int _end;

    public int Length => _end - _start;

    public bool IsEmpty => _start == _end;

    /// <summary>Valid until the next change.</summary>
    public ReadOnlyMemory<byte> Memory => _buffer.AsMemory(_start, Length);

    /// <summary>Valid until the next change.</summary>
    public ReadOnlySpan<byte> Span => _buffer.AsSpan(_start, Length);

    public void Add(ReadOnlySpan<byte> octets)
    {
        if (!octets.IsEmpty)
        {
            octets.CopyTo(GetSpan(octets.Length));
            Advance(octets.Length);
        }
    }

    public void Remove(int octets)
    {
        _start += octets;
        if (IsEmpty && _buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            (_buffer, _start, _end) = (null, 0, 0);
        }
    }

    public void Clear() => Remove(Length);

    public void Advance(int count) => _end += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var wanted = Math.Max(sizeHint, 1);
        if (_buffer is null || _buffer.Length - _end < wanted)
        {
            var length = Length;
            var larger = ArrayPool<byte>.Shared.Rent(length + wanted);
            Span.CopyTo(larger);
            Clear();
            (_buffer, _end) = (larger, length);
        }

        return _buffer.AsMemory(_end);
    }
}
