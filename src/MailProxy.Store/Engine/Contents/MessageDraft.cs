namespace MailProxy.Store.Engine.Contents;

/// <summary>A message that is being received. A small message stays in memory. A larger message is written to a file in tmp.</summary>
/// <remarks>File writes are synchronous, because .NET's asynchronous file writes would only block another thread.</remarks>
/// <param name="memoryOctets">The size up to which a message stays in memory.</param>
internal class MessageDraft(StoreFolders folders, IMessageAnalyzer analyzer, long maxOctets, int memoryOctets) : IMessageDraft
{
    // The size of a draft's first buffer in octets. A typical message fits into it, and thousands of such buffers take less than 100 MB.
    protected const int SmallOctets = 16 * 1024;

    private byte[]? _buffer;
    private int _buffered;
    private long _written;
    private byte[]? _structure;
    private bool _isDisposed;

    public long Size => _written + _buffered;

    /// <summary>The message's structure in the database's format. Complete the draft before you read this property.</summary>
    public byte[] StructureRecord => _structure ?? throw new InvalidOperationException("The message is not complete.");

    /// <summary>True if the message is complete, and has no file in tmp.</summary>
    public bool IsInMemory => Spilled is null && _structure is not null && Fault is null && !_isDisposed;

    /// <summary>The content of a message that is in memory. Do not use it after the draft was disposed.</summary>
    public ReadOnlySpan<byte> Content => _buffer.AsSpan(0, _buffered);

    /// <summary>The number that is reserved for the first link to this message's content, or null if no number is reserved.</summary>
    public virtual ulong? ReservedLink => null;

    /// <summary>The checksums of what was written, or null if the engine has checksums of its own.</summary>
    public ContentChecksums? Checksums { get; init; }

    protected StoreFolders Folders => folders;

    /// <summary>The file in tmp, or null if the message is in memory.</summary>
    protected (SafeFileHandle File, string Path)? Spilled { get; private set; }

    /// <summary>The first error that occurred in this draft, or null. After an error, all later calls fail as well.</summary>
    protected StoreFaultException? Fault { get; set; }

    public virtual bool WaitsForDisk(int octets) => Spilled is not null || _buffered + octets > memoryOctets;

    public ValueTask WriteAsync(ReadOnlyMemory<byte> octets, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Write(octets.Span);
        return ValueTask.CompletedTask;
    }

    public void Write(ReadOnlySpan<byte> octets)
    {
        MustBeOpen();
        if (Size + octets.Length > maxOctets)
        {
            throw Fault = new StoreFaultException(StoreFaultKind.Limit, $"A message can have {maxOctets} octets at most.");
        }

        Checksums?.Add(octets);
        if (_buffered + octets.Length > memoryOctets)
        {
            FlushBuffer();
        }

        if (octets.Length > memoryOctets)
        {
            WriteToFile(octets);
            return;
        }

        if (_buffer is null || _buffered + octets.Length > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(SmallOctets, _buffered + octets.Length));
            Content.CopyTo(larger);
            ReturnBuffer();
            _buffer = larger;
        }

        octets.CopyTo(_buffer.AsSpan(_buffered));
        _buffered += octets.Length;
    }

    public virtual async ValueTask CompleteAsync(CancellationToken cancellationToken)
    {
        EndContent();
        try
        {
            await using var content = OpenContent();
            _structure = StructureRow.Write(await analyzer.AnalyzeAsync(content, cancellationToken));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Fault = StoreFaultException.From(error, "reading a message's structure");
        }
    }

    /// <summary>Copies a whole message from another store. The message is not parsed, because its structure is copied separately as a database row.</summary>
    /// <exception cref="EndOfStreamException">The stream is shorter than the given length.</exception>
    public void CopyFrom(Stream source, long length)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(64 * 1024);
        for (var left = length; left > 0; left -= buffer.Memory.Length)
        {
            var some = buffer.Memory.Span[..(int)Math.Min(left, buffer.Memory.Length)];
            source.ReadExactly(some);
            Write(some);
        }

        EndContent();
        _structure = [];
    }

    /// <summary>Opens the content of a complete draft. Dispose the stream before the draft.</summary>
    public Stream OpenContent() => Spilled is { } spilled
        ? new FileContent(folders.Files, spilled.File, _written, ownsFile: false) : new MemoryStream(_buffer ?? [], 0, _buffered, writable: false);

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        ReturnBuffer();
        try
        {
            RemoveFiles();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The error is ignored, because the store cleans up at its next start. It then empties tmp and deletes links that the database does not know.
        }
    }

    /// <summary>Removes this draft's files, unless the database refers to them.</summary>
    protected virtual void RemoveFiles()
    {
        if (Spilled is { } spilled)
        {
            spilled.File.Dispose();
            folders.Files.Remove(spilled.Path);
        }
    }

    protected void MustBeComplete()
    {
        MustBeUsable();
        _ = StructureRecord;
    }

    private void EndContent()
    {
        MustBeOpen();
        if (Spilled is not null)
        {
            FlushBuffer();
            ReturnBuffer();
        }
    }

    private void MustBeOpen()
    {
        MustBeUsable();
        if (_structure is not null)
        {
            throw new InvalidOperationException("The message is complete.");
        }
    }

    private void MustBeUsable()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (Fault is not null)
        {
            throw Fault;
        }
    }

    private void FlushBuffer()
    {
        if (_buffered > 0)
        {
            var count = _buffered;
            _buffered = 0;
            WriteToFile(_buffer.AsSpan(0, count));
        }
    }

    private void WriteToFile(ReadOnlySpan<byte> octets)
    {
        try
        {
            Spilled ??= folders.CreateDraft();
            folders.Files.Write(Spilled.Value.File, octets, _written);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Fault = StoreFaultException.From(error, "writing a message");
        }

        _written += octets.Length;
    }

    private void ReturnBuffer()
    {
        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }
}
