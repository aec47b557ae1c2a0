using System.Diagnostics;
using System.Globalization;

namespace MailProxy.Testing;

/// <summary>
/// Kills a process that a test has started, with all its descendants. <c>Process.Kill(entireProcessTree: true)</c> does the same, but it reads the list of all
/// processes again for each descendant, which is slow on a busy machine.
/// </summary>
public static class ProcessTree
{
    private static readonly bool KernelListsChildren = File.Exists("/proc/thread-self/children");

    public static void KillTree(this Process process)
    {
        if (!KernelListsChildren)
        {
            process.Kill(entireProcessTree: true);
        }
        else if (!process.HasExited)
        {
            Kill(process.Id);
        }
    }

    private static void Kill(int process)
    {
        // A stopped process cannot start further children.
        Signals.TrySend(process, Signals.Stop);
        var children = ChildrenOf(process);
        Signals.TrySend(process, Signals.Kill);
        children.ForEach(Kill);
    }

    private static List<int> ChildrenOf(int process) =>
    [
        .. from thread in UnlessEnded(() => Directory.GetDirectories($"/proc/{process}/task"))
           from child in UnlessEnded(() => File.ReadAllText(Path.Combine(thread, "children")).Split(' ', StringSplitOptions.RemoveEmptyEntries))
           select int.Parse(child, CultureInfo.InvariantCulture),
    ];

    // The files in /proc disappear when their process or thread ends.
    private static string[] UnlessEnded(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (IOException)
        {
            return [];
        }
    }
}
