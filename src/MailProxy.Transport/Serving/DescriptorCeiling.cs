namespace MailProxy.Transport.Serving;

/// <summary>
/// Reserves the last descriptors of the process. The .NET runtime may crash if it cannot open a file, so connections must never use all descriptors. The kernel
/// always assigns the lowest free number, so a descriptor with a high number means that few are left.
/// </summary>
internal static unsafe class DescriptorCeiling
{
    // The runtime needs descriptors for assemblies, files and logs. So accepted connections must leave 64 descriptors free. Connections to stores, and pipes,
    // must leave 24 free. If the process's limit of open files is very low, the reserves shrink: 64 becomes half of the limit, and 24 becomes a quarter of it.
    private const int ForAllButAccepted = 64;
    private const int ForRuntime = 24;

    /// <summary>
    /// The number of descriptors that a node uses before the first connection, for assemblies, listening sockets and logs. The number is measured and rounded
    /// up.
    /// </summary>
    public const int Usual = 200;

    // The number of RLIMIT_NOFILE in <sys/resource.h>.
    private const int NumberOfFiles = 7;

    /// <summary>The number of files that the process may open; <see cref="int.MaxValue"/> if there is no limit or it is unknown.</summary>
    public static long Limit { get; } = OperatingSystem.IsLinux() ? Find() : int.MaxValue;

    /// <summary>The descriptors of accepted connections must have numbers below this value.</summary>
    public static long Accepted { get; } = Limit - Math.Min(ForAllButAccepted, Limit / 2);

    /// <summary>From this number on, connections without a login give way to new ones. They need a moment to end, so this is below <see cref="Accepted"/>.</summary>
    public static long Scarce { get; } = Accepted - Math.Min(512, Accepted / 8);

    /// <summary>A pipe or a connection to a store must have a descriptor number below this value.</summary>
    public static long Outgoing { get; } = Limit - Math.Min(ForRuntime, Limit / 4);

    /// <summary>Returns true if another connection could be accepted.</summary>
    public static bool HasRoom()
    {
        if (!OperatingSystem.IsLinux())
        {
            return true;
        }

        var next = Libc.EventDescriptor(0, Libc.CloseOnExec);
        if (next >= 0)
        {
            _ = Libc.Close(next);
        }

        return next >= 0 && next < Accepted;
    }

    private static long Find()
    {
        // struct rlimit has a soft and a hard limit. The runtime has already raised the soft limit to the hard one.
        var limits = stackalloc ulong[2];
        return GetLimit(NumberOfFiles, limits) == 0 && limits[0] < int.MaxValue ? (long)limits[0] : int.MaxValue;
    }

    [DllImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int resource, ulong* limits);
}
