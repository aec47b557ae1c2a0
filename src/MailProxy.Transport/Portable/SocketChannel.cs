namespace MailProxy.Transport.Portable;

internal sealed class SocketChannel : ByteChannel
{
    // Linux's option TCP_INFO, and the place of tcpi_notsent_bytes in its value (linux/tcp.h).
    private const int TcpInfo = 11;
    private const int UnsentAt = 144;

    // With a linger time of zero, close() sends a reset (RST) and drops unsent data.
    private static readonly LingerOption ResetOnClose = new(enable: true, seconds: 0);

    private readonly Socket _socket;

    /// <summary>Takes ownership of a connected socket.</summary>
    public SocketChannel(Socket socket)
    {
        _socket = socket.KeptAlive();
        // Mail commands are small writes. With Nagle's algorithm, each write would wait for a round trip.
        socket.NoDelay = true;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
    }

    public override EndPoint? LocalEndPoint { get; }

    public override EndPoint? RemoteEndPoint { get; }

    public int Descriptor => (int)_socket.SafeHandle.DangerousGetHandle();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            return await _socket.ReceiveAsync(buffer, SocketFlags.None, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            throw ChannelErrors.Of(exception);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                buffer = buffer[await _socket.SendAsync(buffer, SocketFlags.None, cancellationToken)..];
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            throw ChannelErrors.Of(exception);
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                buffer = buffer[_socket.Send(buffer, SocketFlags.None)..];
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            throw ChannelErrors.Of(exception);
        }
    }

    public override bool HasUnsent()
    {
        Span<byte> info = stackalloc byte[UnsentAt + sizeof(uint)];
        try
        {
            return OperatingSystem.IsLinux()
                && _socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info) == info.Length
                && BitConverter.ToUInt32(info[UnsentAt..]) > 0;
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is gone already.
            return false;
        }
    }

    public override void ShutdownSend()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is gone already.
        }
    }

    public override void Abort()
    {
        try
        {
            _socket.LingerState = ResetOnClose;
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is gone already.
        }

        _socket.Dispose();
    }

    public override void DiscardReceived()
    {
        Span<byte> scrap = stackalloc byte[4096];
        try
        {
            // The receive must not block. A blocking call would first wait for any pending asynchronous receive, which needs a pool thread to complete. If all
            // pool threads were blocked here, they would deadlock.
            _socket.Blocking = false;
            for (var left = ClosingLimits.DiscardedOctets; left > 0; left -= scrap.Length)
            {
                if (_socket.Receive(scrap, SocketFlags.None, out var error) == 0 || error != SocketError.Success)
                {
                    return;
                }
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is gone already.
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _socket.Dispose();
        }

        base.Dispose(disposing);
    }
}
