using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// The memory in which a reactor and OpenSSL exchange encrypted records. OpenSSL sees it as a BIO, and makes no system call. So records can go through
/// io_uring, and several of them share one system call. The content is valid only within one call of an <see cref="OpenSslSession"/>.
/// </summary>
internal sealed unsafe class RecordBuffers
{
    private static readonly nint Method = CreateMethod();

    /// <summary>Room for receiving from a socket.</summary>
    public byte[] Room => field ??= GC.AllocateUninitializedArray<byte>(Reactor.SharedSize, pinned: true);

    /// <summary>The octets that OpenSSL has not read yet.</summary>
    public ReadOnlyMemory<byte> Incoming { get; set; }

    public ArrayBufferWriter<byte> Outgoing { get; } = new();

    /// <summary>Returns a BIO that uses the buffers of the reactor on which it is called.</summary>
    public static nint NewBio() => BIO_new(Method);

    private static nint CreateMethod()
    {
        var method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "reactor");
        _ = BIO_meth_set_read(method, &OnRead);
        _ = BIO_meth_set_write(method, &OnWrite);

        // OpenSSL asks several times for each record whether the kernel encrypts. Its null BIO denies that, and confirms a flush, without a call into .NET.
        _ = BIO_meth_set_ctrl(method, BIO_meth_get_ctrl(BIO_s_null()));
        return method;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnRead(nint bio, byte* target, int most)
    {
        var buffers = Reactor.Current!.Records;
        var length = Math.Min(most, buffers.Incoming.Length);
        if (length == 0)
        {
            // The flags are never cleared, because this BIO fails for no other reason.
            BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
            return -1;
        }

        buffers.Incoming.Span[..length].CopyTo(new Span<byte>(target, length));
        buffers.Incoming = buffers.Incoming[length..];
        return length;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnWrite(nint bio, byte* octets, int length)
    {
        var outgoing = Reactor.Current!.Records.Outgoing;
        new ReadOnlySpan<byte>(octets, length).CopyTo(outgoing.GetSpan(length));
        outgoing.Advance(length);
        return length;
    }
}
