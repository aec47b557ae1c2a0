namespace MailProxy.Transport.Linux.IoUring;

/// <summary>A memory-mapped part of an io_uring, which the process shares with the kernel.</summary>
internal sealed unsafe class RingMapping : SafeHandle
{
    private readonly nint _length;

    /// <summary>Maps a part of the ring into memory; throws <see cref="System.Net.Sockets.SocketException"/> if that fails.</summary>
    public RingMapping(SafeDescriptor ring, nint offset, nint length)
        : base(-1, ownsHandle: true)
    {
        _length = length;
        SetHandle((nint)Libc.Map(null, length, Libc.ReadAndWrite, Libc.MapSharedPopulated, ring.Value, offset));
        if (IsInvalid)
        {
            throw Errno.ToException(Marshal.GetLastPInvokeError());
        }
    }

    public override bool IsInvalid => handle == -1;

    /// <summary>Returns the address at an offset in octets. The address is valid until dispose.</summary>
    public byte* At(uint offset) => (byte*)handle + offset;

    protected override bool ReleaseHandle() => Libc.Unmap((void*)handle, _length) == 0;
}
