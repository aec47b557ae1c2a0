namespace MailProxy.Transport.Connections;

/// <summary>
/// The stream to which a connection's Output writes. Completing the Output ends the sending direction, with close_notify and FIN. The receiving direction stays
/// open, so that the peer's last octets are not lost. Kestrel's sockets would end both directions.
/// </summary>
internal sealed class SendSide(MailConnection connection, Stream stream) : Stream
{
    private bool _isDetached;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>After this call, completing the Output no longer ends the sending direction. STARTTLS needs this, because a new Output takes over.</summary>
    public void Detach() => _isDetached = true;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        stream.WriteAsync(buffer, cancellationToken);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        stream.WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => stream.Write(buffer, offset, count);

    public override void Write(ReadOnlySpan<byte> buffer) => stream.Write(buffer);

    public override Task FlushAsync(CancellationToken cancellationToken) => stream.FlushAsync(cancellationToken);

    public override void Flush() => stream.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override async ValueTask DisposeAsync()
    {
        // The base class calls Dispose, which only starts the shutdown. The next lines wait until the shutdown has ended.
        await base.DisposeAsync();
        if (!_isDetached)
        {
            await connection.ShutdownSendAsync();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && !_isDetached)
        {
            connection.StartShutdownSend();
        }

        base.Dispose(disposing);
    }
}
