namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Computes the digest of each message that is written to it, and passes the message on.</summary>
internal sealed class DigestStream(MailDigest digest, Stream next) : Stream
{
    private readonly byte[] _head = new byte[128];
    private int _headLength;

    /// <summary>The first bytes of the present message.</summary>
    public ReadOnlySpan<byte> Head => _head.AsSpan(0, _headLength);

    /// <summary>The length of the present message.</summary>
    public long Octets { get; private set; }

    /// <summary>The line feeds in the present message.</summary>
    public long Lines { get; private set; }

    public bool EndsLine { get; private set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Begins a message, which goes to another stream.</summary>
    public Stream Begin(Stream target)
    {
        (next, _headLength) = (target, 0);
        (Octets, Lines, EndsLine) = (0, 0, false);
        return this;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var part = buffer.Span[..Math.Min(buffer.Length, _head.Length - _headLength)];
        part.CopyTo(_head.AsSpan(_headLength));
        _headLength += part.Length;
        Octets += buffer.Length;
        Lines += buffer.Span.Count((byte)'\n');
        EndsLine = buffer.IsEmpty ? EndsLine : buffer.Span[^1] == '\n';
        digest.Add(buffer.Span);
        return next.WriteAsync(buffer, cancellationToken);
    }

    public override void Flush() => next.Flush();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
