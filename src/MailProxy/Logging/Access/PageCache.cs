using Microsoft.Win32.SafeHandles;

namespace MailProxy.Logging.Access;

/// <summary>
/// Keeps a growing file out of Linux's page cache, so that Linux reuses the same few memory pages for it. In a virtual machine, allocating a new page can cost
/// more CPU time than filling the page with log lines.
/// </summary>
internal static class PageCache
{
    private const long StepOctets = 1024 * 1024;

    // Linux frees a page only after it has been written to disk, which takes a moment. So each call also covers the last 4 MiB before the new data.
    private const long ReachOctets = 4 * StepOctets;

    // POSIX_FADV_DONTNEED
    private const int NotNeeded = 4;

    /// <summary>Call this after the file has grown from <paramref name="start"/> to <paramref name="end"/> octets.</summary>
    public static void Release(SafeFileHandle file, long start, long end)
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess && start / StepOctets != end / StepOctets)
        {
            var from = Math.Max(0, start - ReachOctets);
            _ = Advise(file, from, end - from, NotNeeded);
        }
    }

    [DllImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Advise(SafeFileHandle file, long offset, long length, int advice);
}
