namespace MailProxy.Transport.Linux.IoUring;

/// <summary>Memory for data that the next system call passes to the kernel. After that call, the memory can be used for other data.</summary>
internal sealed unsafe class RingOutbox : IDisposable
{
    private const int Size = 64 * 1024;

    private readonly byte* _octets = (byte*)NativeMemory.Alloc(Size);
    private readonly List<(ulong Number, int Start, int Length)> _pieces = [];
    private int _end;

    public bool IsEmpty => _pieces.Count == 0;

    public int Room => Size - _end;

    /// <summary>Copies the octets, keeps the copy until <see cref="Clear"/>, and returns its address. Check <see cref="Room"/> first.</summary>
    public byte* Keep(ReadOnlySpan<byte> octets)
    {
        var start = _octets + _end;
        octets.CopyTo(new Span<byte>(start, Room));
        _end += octets.Length;
        return start;
    }

    /// <summary>Keeps a copy of a socket's data, so that <see cref="RestOf"/> can return the part that could not be sent.</summary>
    public byte* Keep(ReadOnlySpan<byte> octets, ulong number)
    {
        _pieces.Add((number, _end, octets.Length));
        return Keep(octets);
    }

    /// <summary>Makes a socket's data longer. Returns false if other data was kept after it, or if there is no room.</summary>
    public bool TryAppend(ReadOnlySpan<byte> octets, ulong number)
    {
        if (_pieces is not [.., var last] || last.Number != number || last.Start + last.Length != _end || octets.Length > Room)
        {
            return false;
        }

        Keep(octets);
        _pieces[^1] = (number, last.Start, last.Length + octets.Length);
        return true;
    }

    /// <summary>Returns the part of a socket's data that was not sent. The result is empty if this outbox does not hold the data.</summary>
    public ReadOnlySpan<byte> RestOf(ulong number, int sent)
    {
        var (_, start, length) = _pieces.Find(piece => piece.Number == number);
        return new ReadOnlySpan<byte>(_octets + start + sent, Math.Max(length - sent, 0));
    }

    public void Clear()
    {
        _pieces.Clear();
        _end = 0;
    }

    public void Dispose() => NativeMemory.Free(_octets);
}
