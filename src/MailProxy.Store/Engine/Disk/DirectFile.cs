using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// Writes whole blocks of a file past the page cache (O_DIRECT). That saves the kernel's work for the pages, and the following sync has less to wait for.
/// </summary>
internal sealed class DirectFile : IDisposable
{
    /// <summary>Positions, lengths and memory addresses must be multiples of this number.</summary>
    public const int BlockOctets = 4096;

    private const int BufferOctets = 512 * 1024;
    private const int InvalidArgument = 22;

    private readonly DiskFiles _files;
    private readonly SafeFileHandle _file;
    private readonly Memory<byte> _buffer;

    private DirectFile(DiskFiles files, SafeFileHandle file)
    {
        (_files, _file) = (files, file);
        var pinned = GC.AllocateUninitializedArray<byte>(BufferOctets + BlockOctets, pinned: true);
        _buffer = pinned.AsMemory((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0) & (BlockOctets - 1)), BufferOctets);
    }

    /// <summary>Returns null if the system or the file system has no direct writes.</summary>
    public static DirectFile? TryOpen(DiskFiles files, string path)
    {
        var file = files.Open(path, FileAccess.Write);
        if (NativeFiles.TrySetDirect(file))
        {
            return new(files, file);
        }

        file.Dispose();
        return null;
    }

    /// <summary>Returns false if the file system refuses blocks of this size. Write the octets in the usual way then.</summary>
    /// <exception cref="IOException">A part of the blocks may be in the file.</exception>
    public bool TryWrite(ReadOnlySpan<byte> blocks, long offset)
    {
        try
        {
            for (var done = 0; done < blocks.Length; done += BufferOctets)
            {
                var some = blocks.Slice(done, Math.Min(BufferOctets, blocks.Length - done));
                some.CopyTo(_buffer.Span);
                _files.Write(_file, _buffer.Span[..some.Length], offset + done);
            }

            return true;
        }
        catch (IOException error) when (error.HResult == InvalidArgument)
        {
            return false;
        }
    }

    public void Dispose() => _file.Dispose();
}
