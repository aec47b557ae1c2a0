namespace MailProxy.Transport.Linux.IoUring;

/// <summary>
/// The system calls of io_uring(7). The calls return -1 on failure, with errno in <see cref="Marshal.GetLastPInvokeError"/>. libc has no functions for
/// io_uring, so the system calls are made by number. The system calls have the same numbers on x86-64 and arm64.
/// </summary>
internal static unsafe partial class IoUringCalls
{
    public const byte PollAdd = 6;
    public const byte AsyncCancel = 14;
    public const byte Connect = 16;
    public const byte Close = 19;
    public const byte Send = 26;
    public const byte Receive = 27;

    /// <summary>IOSQE_BUFFER_SELECT: the kernel takes a buffer from a group when data arrives.</summary>
    public const byte SelectBuffer = 1 << 5;

    /// <summary>IOSQE_CQE_SKIP_SUCCESS: the kernel reports a completion only if the operation fails.</summary>
    public const byte SkipSuccess = 1 << 6;

    /// <summary>IORING_RECVSEND_POLL_FIRST: the kernel waits for data before it first tries to receive.</summary>
    public const ushort PollFirst = 1;

    /// <summary>IORING_POLL_ADD_MULTI: the kernel reports every change, not only the first.</summary>
    public const uint PollMulti = 1;

    /// <summary>IORING_CQE_F_BUFFER: the upper 16 bits of the flags are the number of a buffer.</summary>
    public const uint HasBuffer = 1;

    /// <summary>IORING_CQE_F_MORE: the submission stays active, and more completions will follow.</summary>
    public const uint StaysActive = 2;

    /// <summary>IORING_CQE_F_SOCK_NONEMPTY: the socket has more data, or the peer has ended its sending direction.</summary>
    public const uint HasMore = 4;

    /// <summary>The buffer's number begins at this bit of the flags.</summary>
    public const int BufferShift = 16;

    /// <summary>
    /// IORING_SETUP_CQSIZE, _R_DISABLED, _SUBMIT_ALL, _SINGLE_ISSUER and _DEFER_TASKRUN (Linux 6.1): the kernel processes completions on the ring's thread. It
    /// does so only while this thread waits for completions.
    /// </summary>
    public const uint SetupFlags = (1 << 3) | (1 << 6) | (1 << 7) | (1 << 12) | (1 << 13);

    /// <summary>IORING_ENTER_GETEVENTS: the call waits for completions.</summary>
    public const uint GetEvents = 1;

    /// <summary>IORING_ENTER_NO_IOWAIT: the time spent waiting for clients does not count as waiting for a disk.</summary>
    public const uint NoIoWait = 1 << 7;

    /// <summary>IORING_FEAT_NO_IOWAIT: the kernel supports <see cref="NoIoWait"/>.</summary>
    public const uint SupportsNoIoWait = 1 << 17;

    /// <summary>IORING_REGISTER_ENABLE_RINGS: starts a ring that was created disabled.</summary>
    public const uint EnableRings = 12;

    /// <summary>IORING_REGISTER_PBUF_RING: registers buffers that the kernel fills.</summary>
    public const uint ProvideBuffers = 22;

    /// <summary>IORING_OFF_SQES: the offset at which the submissions are mapped into memory.</summary>
    public const nint SubmissionsAt = 0x10000000;

    private const nint SetupCall = 425;
    private const nint EnterCall = 426;
    private const nint RegisterCall = 427;

    public static int Setup(uint entries, RingParameters* parameters) => (int)Call(SetupCall, (nint)entries, (nint)parameters, 0, 0, 0, 0);

    /// <summary>
    /// Submits requests and waits for the given number of <paramref name="completions"/>. Returns the number of submissions that the kernel took.
    /// </summary>
    public static int Enter(int ring, uint submissions, uint completions, uint flags) =>
        (int)Call(EnterCall, ring, (nint)submissions, (nint)completions, (nint)flags, 0, 0);

    public static int Register(int ring, uint what, void* argument, uint count) => (int)Call(RegisterCall, ring, (nint)what, (nint)argument, (nint)count, 0, 0);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, nint first, nint second, nint third, nint fourth, nint fifth, nint sixth);
}
