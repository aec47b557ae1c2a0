namespace MailProxy.Transport.Linux.Reactors;

/// <summary>An array of struct epoll_event. Each event has a mask (4 octets), padding (4, but none on x86-64) and data (8).</summary>
internal sealed unsafe class EpollEvents
{
    public const uint In = 0x001;
    public const uint Out = 0x004;
    public const uint Error = 0x008;
    public const uint HangUp = 0x010;
    public const uint PeerHangUp = 0x2000;
    public const uint EdgeTriggered = 1u << 31;

    /// <summary>The mask for three events: data can be read, data can be written, or the peer has stopped sending. Errors are always reported.</summary>
    public const uint AnyChange = In | Out | PeerHangUp;

    /// <summary>The largest size of struct epoll_event on any processor, in octets.</summary>
    public const int MaxEventSize = 16;

    // On x86-64, and only there, the structure has no padding between the mask and the data.
    private static readonly int DataAt = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly byte[] _memory;
    private readonly byte* _start;

    public EpollEvents(int count)
    {
        Count = count;
        _memory = GC.AllocateArray<byte>(count * MaxEventSize, pinned: true);
        _start = (byte*)Marshal.UnsafeAddrOfPinnedArrayElement(_memory, 0);
    }

    public int Count { get; }

    public void* Start => _start;

    public (uint Events, ulong Data) this[int index]
    {
        get
        {
            var at = _start + (index * (DataAt + sizeof(ulong)));
            return (*(uint*)at, *(ulong*)(at + DataAt));
        }
    }

    /// <summary>Writes an event for epoll_ctl. <paramref name="target"/> must have <see cref="MaxEventSize"/> octets.</summary>
    public static void Write(byte* target, uint events, ulong data)
    {
        *(uint*)target = events;
        *(ulong*)(target + DataAt) = data;
    }
}
