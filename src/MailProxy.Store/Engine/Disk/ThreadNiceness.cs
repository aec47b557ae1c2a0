using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>Lowers a thread's priority. Thread.Priority has no effect on Linux.</summary>
internal static class ThreadNiceness
{
    // The increase of the nice value. On a busy processor, the thread still gets a tenth of a normal thread's CPU time (sched(7)).
    private const int Increment = 10;

    /// <summary>Lowers the calling thread's priority on Linux. Does nothing on other systems, where the call would affect the whole process.</summary>
    public static void LowerPriority()
    {
        if (OperatingSystem.IsLinux())
        {
            _ = nice(Increment);
        }
    }

    [DllImport("libc")]
    private static extern int nice(int increment);
}
