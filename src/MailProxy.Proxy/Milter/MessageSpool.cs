namespace MailProxy.Proxy.Milter;

/// <summary>
/// Keeps a message until its stores get it: the beginning in memory, and the rest in a file. The file's name is deleted right after opening, but the open file
/// stays usable. So no file is left behind, even if the process crashes. Not thread-safe.
/// </summary>
/// <param name="memory">The maximum number of bytes that are kept in memory.</param>
/// <param name="folder">The folder for the file, or empty for the system's temporary folder.</param>
internal sealed class MessageSpool(int memory, string folder) : IAsyncDisposable, IDisposable
{
    // So many bytes take no room. A transaction has a buffer of this size anyway, and small mail passes a full spool.
    private const int Uncounted = 32 * 1024;

    private byte[] _head = [];
    private int _headLength;
    private long _room;
    private FileStream? _file;

    /// <summary>Counts further bytes, or throws <see cref="SpoolFullException"/>. Null if there is no limit.</summary>
    public Action<long>? TakeRoom { private get; init; }

    public Action<long>? GiveRoomBack { private get; init; }

    public long Length { get; private set; }

    public bool HasFile => _file is not null;

    /// <summary>Appends a part of the message. Throws <see cref="IOException"/> if the disk is full or fails.</summary>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> octets)
    {
        var needed = Length + octets.Length - Uncounted - _room;
        if (needed > 0)
        {
            TakeRoom?.Invoke(needed);
            _room += needed;
        }

        var first = (int)Math.Min(octets.Length, Math.Max(0, memory - Length));
        AppendToHead(octets.Span[..first]);
        Length += first;
        var rest = octets[first..];
        if (!rest.IsEmpty)
        {
            _file ??= Open(folder);
            await RandomAccess.WriteAsync(_file.SafeFileHandle, rest, Length - memory);
            Length += rest.Length;
        }
    }

    /// <summary>
    /// Reads bytes from a position. Returns the number of bytes, which is 0 only at the end of the message. Throws <see cref="IOException"/> if the disk fails.
    /// </summary>
    public async ValueTask<int> ReadAsync(long position, Memory<byte> buffer)
    {
        if (position < _headLength)
        {
            var part = _head.AsMemory(0, _headLength)[(int)position..];
            part = part.Length > buffer.Length ? part[..buffer.Length] : part;
            part.CopyTo(buffer);
            return part.Length;
        }

        if (_file is null || position >= Length || buffer.IsEmpty)
        {
            return 0;
        }

        var length = await RandomAccess.ReadAsync(_file.SafeFileHandle, buffer, position - memory);
        return length > 0 ? length : throw new EndOfStreamException("the file is shorter than what was written");
    }

    /// <summary>Idempotent.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        ArrayPool<byte>.Shared.Return(_head);
        (_head, _headLength) = ([], 0);
        if (_room > 0)
        {
            GiveRoomBack?.Invoke(_room);
            _room = 0;
        }
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private void AppendToHead(ReadOnlySpan<byte> octets)
    {
        if (_headLength + octets.Length > _head.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_headLength + octets.Length);
            _head.AsSpan(0, _headLength).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_head);
            _head = larger;
        }

        octets.CopyTo(_head.AsSpan(_headLength));
        _headLength += octets.Length;
    }

    private static FileStream Open(string folder)
    {
        var path = Path.Combine(folder.Length > 0 ? folder : Path.GetTempPath(), $"mailproxy-{Guid.NewGuid():N}");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
            Options = FileOptions.Asynchronous,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var file = new FileStream(path, options);
        try
        {
            File.Delete(path);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
