namespace MailProxy.Store.Engine.Contents;

/// <summary>A message's octets as a seekable stream. Reads are synchronous, because .NET's asynchronous file reads would only block another thread.</summary>
internal abstract class MessageContent(long length) : Stream
{
    /// <summary>An action that runs once, when the stream is disposed.</summary>
    public Action? Closed { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position { get; set; }

    /// <summary>Reads a range, only to find damage before anything of it is sent. The stream's position stays as it is.</summary>
    /// <exception cref="DamagedContentException">The range is damaged.</exception>
    public static void Check(Stream content, long offset = 0, long count = long.MaxValue)
    {
        var position = content.Position;
        using var buffer = MemoryPool<byte>.Shared.Rent(16 * 1024);
        for (content.Position = offset; count > 0 && content.Read(buffer.Memory.Span[..(int)Math.Min(count, buffer.Memory.Length)]) is > 0 and var read;)
        {
            count -= read;
        }

        content.Position = position;
    }

    /// <summary>Checks a stream from its start, and returns it. A damaged stream is disposed.</summary>
    /// <exception cref="DamagedContentException">The content is damaged.</exception>
    public static Stream? Checked(Stream? content, long count = long.MaxValue)
    {
        try
        {
            Check(content ?? Null, 0, count);
            return content;
        }
        catch
        {
            content?.Dispose();
            throw;
        }
    }

    /// <exception cref="DamagedContentException">The octets are damaged.</exception>
    public override int Read(Span<byte> buffer)
    {
        var wanted = (int)Math.Clamp(length - Position, 0, buffer.Length);
        try
        {
            var read = wanted == 0 ? 0 : ReadAt(Position, buffer[..wanted]);
            Position += read;
            return read > 0 || wanted == 0 ? read : throw new DamagedContentException("Its file has become shorter.");
        }
        catch (Exception error) when (DamagedContentException.IsAboutOneFile(error))
        {
            throw new DamagedContentException($"It cannot be read: {error.Message}", error);
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        cancellationToken.IsCancellationRequested ? ValueTask.FromCanceled<int>(cancellationToken) : new(Read(buffer.Span));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + origin switch { SeekOrigin.Begin => 0, SeekOrigin.Current => Position, _ => length };

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>Reads at least one octet. The buffer does not reach beyond the content's end.</summary>
    protected abstract int ReadAt(long offset, Span<byte> buffer);

    protected override void Dispose(bool disposing)
    {
        (var closed, Closed) = (Closed, null);
        closed?.Invoke();
        base.Dispose(disposing);
    }
}
