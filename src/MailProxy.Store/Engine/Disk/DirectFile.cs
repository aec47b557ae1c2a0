using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// Writes whole blocks of a file past the page cache (O_DIRECT). That saves the kernel's work for the pages, and the following sync has less to wait for.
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
    /// <param name="blocks">Whole blocks of memory from <see cref="Allocate"/>.</param>
    /// <exception cref="IOException">A part of the blocks may be in the file.</exception>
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
