namespace MailProxy.Proxy.Milter;

/// <summary>
/// Keeps a message while milters check it: the beginning in memory, and the rest in a file. The file's name is deleted right after opening, but the open file
/// stays usable. So no file is left behind, even if the process crashes. Not thread-safe.
/// </summary>
/// <param name="memory">The maximum number of bytes that are kept in memory.</param>
/// <param name="folder">The folder for the file, or empty for the system's temporary folder.</param>
internal sealed class MessageSpool(int memory, string folder) : IAsyncDisposable
{
    private readonly ArrayBufferWriter<byte> _head = new();
    private FileStream? _file;

    public long Length { get; private set; }

    public bool HasFile => _file is not null;

    /// <summary>Appends a part of the message. Throws <see cref="IOException"/> if the disk is full or fails.</summary>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> octets)
    {
        var first = (int)Math.Min(octets.Length, Math.Max(0, memory - Length));
        _head.Write(octets.Span[..first]);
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
        if (position < _head.WrittenCount)
        {
            var part = _head.WrittenMemory[(int)position..];
            part = part.Length > buffer.Length ? part[..buffer.Length] : part;
            part.CopyTo(buffer);
            return part.Length;
        }

        return _file is null || position >= Length ? 0 : await RandomAccess.ReadAsync(_file.SafeFileHandle, buffer, position - memory);
    }

    public ValueTask DisposeAsync() => _file?.DisposeAsync() ?? ValueTask.CompletedTask;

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
