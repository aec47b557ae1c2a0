using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// Writes whole blocks to a file, bypassing the page cache (O_DIRECT). The kernel then has no pages to manage, and the following sync is faster.
/// </summary>
internal sealed class DirectFile(DiskFiles files, SafeFileHandle file) : IDisposable
{
    /// <summary>Positions, lengths and memory addresses must be multiples of this number.</summary>
    public const int BlockOctets = 4096;

    private const int InvalidArgument = 22;

    /// <summary>Returns pinned memory whose address is a multiple of <see cref="BlockOctets"/>.</summary>
    public static Memory<byte> Allocate(int octets)
    {
        var pinned = GC.AllocateUninitializedArray<byte>(octets + BlockOctets, pinned: true);
        return pinned.AsMemory((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0) & (BlockOctets - 1)), octets);
    }

    /// <summary>Opens a file for direct writes. Returns null if the operating system or the file system does not support them.</summary>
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

    /// <summary>Writes blocks. Returns false if the file system refuses direct writes of this block size. The caller must then use a normal write.</summary>
    /// <param name="blocks">Whole blocks of memory from <see cref="Allocate"/>.</param>
    /// <exception cref="IOException">The write failed. Some of the blocks may have been written.</exception>
    public bool TryWrite(ReadOnlySpan<byte> blocks, long offset)
    {
        try
        {
            files.Write(file, blocks, offset);
            return true;
        }
        catch (IOException error) when (error.HResult == InvalidArgument)
        {
            return false;
        }
    }

    public void Dispose() => file.Dispose();
}
