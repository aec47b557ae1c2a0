using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Disk;

/// <summary>Lowers a thread's priority. Thread.Priority has no effect on Linux.</summary>
internal static class ThreadNiceness
{
    // On a busy processor, the thread still gets a tenth of another thread's time (sched(7)).
    private const int Increment = 10;

    /// <summary>Changes the calling thread. Does nothing on other systems, where the whole process would change.</summary>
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
