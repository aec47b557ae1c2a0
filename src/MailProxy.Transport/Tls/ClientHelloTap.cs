namespace MailProxy.Transport.Tls;

/// <summary>
/// Passes a channel on to SslStream, and keeps the beginning of what the client sends. SslStream does not tell a server which cipher suites a client offers.
/// </summary>
internal sealed class ClientHelloTap(Stream channel) : AsyncStream
{
    // The record's header (5 octets), the message's header (4), the version (2) and the random number (32) come before the session's id (RFC 5246 7.4.1.2).
    private const int SessionIdAt = 43;

    // This is room for 88 cipher suites. Clients put the modern ones first.
    private const int KeptOctets = 256;

    private byte[]? _kept = new byte[KeptOctets];
    private int _length;

    /// <summary>Returns the first cipher suites of a ClientHello. The list is short or empty if the octets end early.</summary>
    public static List<TlsCipherSuite> SuitesOf(ReadOnlySpan<byte> hello)
    {
        var suites = new List<TlsCipherSuite>();
        if (hello.Length > SessionIdAt && SessionIdAt + 1 + hello[SessionIdAt] is var at && hello.Length >= at + 2)
        {
            var end = Math.Min(hello.Length, at + 2 + BinaryPrimitives.ReadUInt16BigEndian(hello[at..]));
            for (at += 2; at + 2 <= end; at += 2)
            {
                suites.Add((TlsCipherSuite)BinaryPrimitives.ReadUInt16BigEndian(hello[at..]));
            }
        }

        return suites;
    }

    /// <summary>Returns the first cipher suites that the client has offered, and keeps nothing from then on.</summary>
    public List<TlsCipherSuite> TakeSuites()
    {
        var suites = SuitesOf(_kept.AsSpan(0, _length));
        (_kept, _length) = (null, 0);
        return suites;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _kept is null ? channel.ReadAsync(buffer, cancellationToken) : KeepAsync(_kept, buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        channel.WriteAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => channel.Write(buffer);

    private async ValueTask<int> KeepAsync(byte[] kept, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await channel.ReadAsync(buffer, cancellationToken);
        var taken = Math.Min(read, KeptOctets - _length);
        buffer[..taken].CopyTo(kept.AsMemory(_length));
        _length += taken;
        return read;
    }
}
