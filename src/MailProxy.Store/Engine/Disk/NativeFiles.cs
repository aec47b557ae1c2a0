using System.ComponentModel;
using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// System calls that .NET lacks: hard links, and fsync of folders and file systems. A failed call throws an IOException with errno as HResult.
/// </summary>
internal static class NativeFiles
{
    /// <summary>
    /// The error number if a file already has as many hard links as its file system allows (EMLINK on Linux and macOS). ext4 allows 65,000 links.
    /// </summary>
    public const int TooManyLinks = 31;

    private const int ReadOnly = 0;
    private const int NoSuchFile = 2;
    private const int SetStatusFlags = 4;

    // O_CLOEXEC has one value on macOS, and another on Linux (x64 and arm64).
    private static readonly int CloseOnExec = OperatingSystem.IsMacOS() ? 0x1000000 : 0x80000;

    /// <summary>Makes a hard link with link(2): an existing file gets an additional name.</summary>
    public static void CreateHardLink(string existing, string created)
    {
        if (OperatingSystem.IsWindows())
        {
            if (!CreateHardLinkW(WideOf(created), WideOf(existing), IntPtr.Zero))
            {
                throw new IOException($"Cannot link {created}: {new Win32Exception().Message}", Marshal.GetHRForLastWin32Error());
            }

            return;
        }

        if (link(Utf8Of(existing), Utf8Of(created)) != 0)
        {
            throw LastError($"Cannot link {created}");
        }
    }

    /// <summary>Makes the entries of a folder durable. On Windows this does nothing, because NTFS journals folder entries.</summary>
    public static void SyncFolder(string folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            WithDescriptor(folder, fsync);
        }
    }

    /// <summary>Makes all files of the folder's file system durable.</summary>
    public static void SyncFileSystem(string folder)
    {
        if (OperatingSystem.IsLinux())
        {
            using var handle = OpenFolder(folder);
            SyncFileSystem(handle);
        }
        else if (!OperatingSystem.IsWindows())
        {
            sync();
        }
    }

    /// <summary>
    /// Makes all files of the folder's file system durable, with syncfs(2). This method works only on Linux. Throws if any write has failed since the folder
    /// was opened.
    /// </summary>
    public static void SyncFileSystem(SafeFileHandle folder)
    {
        if (syncfs(folder) != 0)
        {
            throw LastError("Cannot make the file system durable");
        }
    }

    /// <summary>Makes a file's content and length durable. On Linux this is fdatasync(2), which does not sync the file's timestamps.</summary>
    public static void SyncData(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(file);
        }
        else if (fdatasync(file) != 0)
        {
            throw LastError("Cannot make a file durable");
        }
    }

    /// <summary>Sets the flag O_DIRECT on a file. Returns false if the flag cannot be set. The flag's numeric value depends on the processor.</summary>
    public static bool TrySetDirect(SafeFileHandle file) => OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => fcntl(file, SetStatusFlags, 0x4000) == 0,
        Architecture.Arm64 => fcntl(file, SetStatusFlags, 0x10000) == 0,
        _ => false,
    };

    /// <summary>Removes a file. Returns false if there is none.</summary>
    public static bool TryRemove(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            var file = new FileInfo(path);
            if (!file.Exists)
            {
                return false;
            }

            file.Delete();
            return true;
        }

        return unlink(Utf8Of(path)) == 0 || (Marshal.GetLastPInvokeError() == NoSuchFile ? false : throw LastError($"Cannot remove {path}"));
    }

    /// <summary>
    /// Returns a number that a file keeps when it is renamed or given away, but that a copy of the file does not have: its time of birth, or else its inode.
    /// Returns 0 if the system does not tell.
    /// </summary>
    public static long IdentityOf(string path)
    {
        // The constants of statx(2) are the same on all architectures.
        const int CurrentFolder = -100, Inode = 0x100, Birth = 0x800, InodeAt = 32, BirthAt = 80;
        var status = new byte[256];
        try
        {
            return !OperatingSystem.IsLinux() || statx(CurrentFolder, Utf8Of(path), 0, Inode | Birth, status) != 0 ? 0
                : (BitConverter.ToInt32(status) & Birth) == 0 ? BitConverter.ToInt64(status, InodeAt)
                : (BitConverter.ToInt64(status, BirthAt) * 1_000_000_000) + BitConverter.ToUInt32(status, BirthAt + sizeof(long));
        }
        catch (EntryPointNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>Opens a folder. This method works only on Linux and macOS.</summary>
    public static SafeFileHandle OpenFolder(string folder)
    {
        var descriptor = open(Utf8Of(folder), ReadOnly | CloseOnExec);
        return descriptor < 0 ? throw LastError($"Cannot open folder {folder}") : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private static void WithDescriptor(string folder, Func<int, int> call)
    {
        var descriptor = open(Utf8Of(folder), ReadOnly | CloseOnExec);
        if (descriptor < 0)
        {
            throw LastError($"Cannot open folder {folder}");
        }

        try
        {
            if (call(descriptor) != 0)
            {
                throw LastError($"Cannot make folder {folder} durable");
            }
        }
        finally
        {
            _ = close(descriptor);
        }
    }

    private static IOException LastError(string what)
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException($"{what}: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    private static byte[] Utf8Of(string path) => Encoding.UTF8.GetBytes(path + '\0');

    private static byte[] WideOf(string path) => Encoding.Unicode.GetBytes(path + '\0');

    [DllImport("libc", SetLastError = true)]
    private static extern int link(byte[] existing, byte[] created);

    [DllImport("libc", SetLastError = true)]
    private static extern int open(byte[] path, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int fsync(int descriptor);

    [DllImport("libc", SetLastError = true)]
    private static extern int fdatasync(SafeFileHandle descriptor);

    [DllImport("libc")]
    private static extern int fcntl(SafeFileHandle descriptor, int command, nint argument);

    [DllImport("libc", SetLastError = true)]
    private static extern int unlink(byte[] path);

    [DllImport("libc", SetLastError = true)]
    private static extern int syncfs(SafeFileHandle descriptor);

    [DllImport("libc")]
    private static extern int statx(int folder, byte[] path, int flags, int mask, byte[] status);

    [DllImport("libc")]
    private static extern void sync();

    [DllImport("libc", SetLastError = true)]
    private static extern int close(int descriptor);

    [DllImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool CreateHardLinkW(byte[] created, byte[] existing, IntPtr security);
}
