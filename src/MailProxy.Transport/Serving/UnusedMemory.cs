namespace MailProxy.Transport.Serving;

/// <summary>Gives memory back to the system.</summary>
public static class UnusedMemory
{
    // TrimThreshold is the parameter M_TRIM_THRESHOLD of mallopt(3). MostFreeBytes is the value to which it is set.
    private const int TrimThreshold = -1;
    private const int MostFreeBytes = 512 * 1024;

    private static readonly bool HasGlibc =
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "gnu_get_libc_version", out _);

    /// <summary>Limits the free memory that glibc keeps at the end of each thread's heap. By default, glibc keeps up to several megabytes there.</summary>
    public static void LimitNative()
    {
        if (HasGlibc)
        {
            _ = SetOption(TrimThreshold, MostFreeBytes);
        }
    }

    /// <summary>Compacts the heap of .NET. This stops all threads for about a millisecond per megabyte of live objects.</summary>
    public static void Compact() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

    /// <summary>Gives unused native memory back to the operating system. This is memory that the JIT compiler and OpenSSL have freed.</summary>
    public static void ReleaseNative()
    {
        // This call wakes the finalizer thread. That thread also frees the JIT compiler's spare memory, once the memory has been unused for two seconds.
        GC.WaitForPendingFinalizers();
        TrimNative();
    }

    /// <summary>Gives back all that .NET's heap and OpenSSL do not use, without waiting for another thread.</summary>
    internal static void ReleaseAll()
    {
        Compact();
        TrimNative();
    }

    private static void TrimNative()
    {
        if (HasGlibc)
        {
            _ = Trim(0);
        }
    }

    [DllImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Trim(nuint keep);

    [DllImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetOption(int option, int value);
}
