namespace MailProxy.Transport.Linux.IoUring;

/// <summary>
/// Buffers that the kernel fills when data arrives, so that a waiting connection needs no buffer of its own. The kernel takes free buffers from a separate
/// ring. Each entry of that ring (struct io_uring_buf) has an address (8 octets), a length (4) and a buffer id (2). The ring's tail index is stored in the two
/// spare octets of the first entry.
/// </summary>
internal sealed unsafe class RingBuffers : IDisposable
{
    public const ushort Group = 0;

    /// <summary>The size of a buffer in octets, which is enough for a message of 10,000 octets.</summary>
    public const int Size = 16 * 1024;

    // The number of buffers. If all buffers are full, further data stays in its socket and is read with a system call.
    private const int Count = 128;

    private const int EntrySize = 16;
    private const int LengthAt = 8;
    private const int NumberAt = 12;
    private const int EndAt = 14;

    // The kernel wants the ring at the start of a page. On arm64, pages can have 16 or 64 KiB.
    private static readonly nuint PageSize = (nuint)Environment.SystemPageSize;

    private readonly byte* _entries = (byte*)NativeMemory.AlignedAlloc(Count * EntrySize, PageSize);
    private readonly byte* _octets = (byte*)NativeMemory.AlignedAlloc(Count * Size, PageSize);
    private ushort _end;

    /// <summary>Registers all buffers. Throws <see cref="System.Net.Sockets.SocketException"/> if the kernel does not support such buffers.</summary>
    public RingBuffers(SafeDescriptor ring)
    {
        NativeMemory.Clear(_entries, Count * EntrySize);

        // The fields of struct io_uring_buf_reg, in octets: address 8, entries 4, group 2, flags 2, reserved 24.
        var what = stackalloc ulong[] { (ulong)_entries, Count, 0, 0, 0 };
        if (IoUringCalls.Register(ring.Value, IoUringCalls.ProvideBuffers, what, 1) != 0)
        {
            var errno = Marshal.GetLastPInvokeError();
            Dispose();
            throw Errno.ToException(errno);
        }

        for (ushort number = 0; number < Count; number++)
        {
            Return(number);
        }
    }

    public byte* this[ushort number] => _octets + (number * Size);

    public void Return(ushort number)
    {
        var entry = _entries + (_end % Count * EntrySize);
        *(ulong*)entry = (ulong)this[number];
        *(uint*)(entry + LengthAt) = Size;
        *(ushort*)(entry + NumberAt) = number;

        // The ring's tail index is written last, because the kernel may read the entry as soon as it sees the new tail.
        Volatile.Write(ref *(ushort*)(_entries + EndAt), ++_end);
    }

    public void Dispose()
    {
        NativeMemory.AlignedFree(_entries);
        NativeMemory.AlignedFree(_octets);
    }
}
