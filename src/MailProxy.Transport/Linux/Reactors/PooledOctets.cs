namespace MailProxy.Transport.Linux.Reactors;

/// <summary>Octets in a buffer from a reactor's pool. While there are no octets, there is no buffer.</summary>
internal struct PooledOctets
{
    private byte[]? _buffer;
    private int _start;
    private int _end;

    public readonly bool IsEmpty => _start == _end;

    public readonly int Length => _end - _start;

    public readonly int Capacity => _buffer?.Length ?? 0;

    public readonly ReadOnlySpan<byte> Span => _buffer.AsSpan(_start, _end - _start);

    /// <summary>The octets. The memory is valid until the next change.</summary>
    public readonly ReadOnlyMemory<byte> Memory => _buffer.AsMemory(_start, _end - _start);

    /// <summary>The octets as a sequence. The sequence is valid until the next change.</summary>
    public readonly ReadOnlySequence<byte> Sequence =>
        _buffer is null ? ReadOnlySequence<byte>.Empty : new ReadOnlySequence<byte>(_buffer, _start, _end - _start);

    /// <summary>The free room after the octets: write there, then call <see cref="Extend"/>.</summary>
    public readonly Span<byte> FreeSpan => _buffer.AsSpan(_end);

    public readonly Memory<byte> FreeMemory => _buffer.AsMemory(_end);

    /// <summary>Returns how many octets of <see cref="Sequence"/> come before the position.</summary>
    public readonly int CountTo(SequencePosition position) =>
        // The position's integer is an index in the buffer. Its highest bit is not part of the index: it is a flag of ReadOnlySequence.
        Math.Clamp((position.GetInteger() & int.MaxValue) - _start, 0, _end - _start);

    /// <summary>Makes room for at least the given number of further <paramref name="octets"/>.</summary>
    public void Reserve(int octets, BufferPool pool)
    {
        if (_buffer is null)
        {
            _buffer = pool.Rent(octets);
        }
        else if (_buffer.Length - _end < octets)
        {
            // If the buffer is large enough, its octets move to the front. If the buffer is too small, the octets move to a buffer of at least four times the
            // size.
            var length = _end - _start;
            var target = length + octets <= _buffer.Length ? _buffer : pool.Rent(Math.Max(_buffer.Length * 4, length + octets));
            Buffer.BlockCopy(_buffer, _start, target, 0, length);
            if (target != _buffer)
            {
                pool.Return(_buffer);
            }

            (_buffer, _start, _end) = (target, 0, length);
        }
    }

    public void Extend(int octets) => _end += octets;

    public void Add(ReadOnlySpan<byte> octets, BufferPool pool)
    {
        if (!octets.IsEmpty)
        {
            Reserve(octets.Length, pool);
            octets.CopyTo(_buffer.AsSpan(_end));
            _end += octets.Length;
        }
    }

    public void Remove(int octets, BufferPool pool)
    {
        _start += octets;
        if (_start == _end)
        {
            Clear(pool);
        }
    }

    /// <summary>Drops the octets, and leaves their buffer to the garbage collector, because other code may still be reading the buffer.</summary>
    public void Forget(BufferPool pool)
    {
        if (_buffer is not null)
        {
            (_buffer, _start, _end) = (null, 0, 0);
            pool.Forget();
        }
    }

    public void Clear(BufferPool pool)
    {
        if (_buffer is { } buffer)
        {
            (_buffer, _start, _end) = (null, 0, 0);
            pool.Return(buffer);
        }
    }
}
