namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// The buffers of a reactor (a thread that serves connections). A session needs a buffer only for data that it has not consumed yet. A splice (two joined
/// connections) needs a buffer only for data that could not be sent immediately.
/// </summary>
internal sealed class BufferPool(Reactor owner)
{
    /// <summary>The size of a buffer in octets, enough for the lines of mail commands. Larger buffers come from the runtime's pool.</summary>
    public const int BufferSize = 4096;

    // The pool keeps at most this many free buffers, which is enough for 256 sessions at the same time. Further free buffers are left to the garbage collector.
    private const int MaxKept = 512;

    private readonly Stack<byte[]> _free = new();
    private int _rented;
    private int _rentedElsewhere;

    public int Rented => Volatile.Read(ref _rented) + Volatile.Read(ref _rentedElsewhere);

    /// <summary>
    /// Returns a buffer of <see cref="BufferSize"/> octets. Any thread may call this. Only the reactor's own thread gets a buffer from the pool; other threads
    /// get a new buffer.
    /// </summary>
    public byte[] Rent()
    {
        Count(1);
        return owner.IsCurrent && _free.TryPop(out var buffer) ? buffer : GC.AllocateUninitializedArray<byte>(BufferSize);
    }

    public byte[] Rent(int octets)
    {
        if (octets <= BufferSize)
        {
            return Rent();
        }

        Count(1);
        return ArrayPool<byte>.Shared.Rent(octets);
    }

    /// <summary>Takes a buffer back. Any thread may call this.</summary>
    public void Return(byte[] buffer)
    {
        Count(-1);
        if (buffer.Length != BufferSize)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
        else if (owner.IsCurrent && _free.Count < MaxKept)
        {
            _free.Push(buffer);
        }
    }

    /// <summary>Counts a buffer as returned, but leaves it to the garbage collector instead of reusing it. Any thread may call this.</summary>
    public void Forget() => Count(-1);

    private void Count(int change)
    {
        if (owner.IsCurrent)
        {
            _rented += change;
        }
        else
        {
            Interlocked.Add(ref _rentedElsewhere, change);
        }
    }
}
