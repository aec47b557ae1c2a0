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
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(5);

    /// <summary>Returns when all have ended. Until then they hold their ports, locks and shared memory.</summary>
    public static async Task KillTreeAsync(this Process process)
    {
        List<int> killed = [];
        if (!KernelListsChildren)
        {
            process.Kill(entireProcessTree: true);
        }
        else if (!process.HasExited)
        {
            killed = Freeze(process.Id);
            killed.ForEach(id => Signals.TrySend(id, Signals.Kill));
        }

        await Eventually.TrueAsync(
            () => process.HasExited && killed.All(ProcessState.HasEnded),
            () => $"These outlive SIGKILL: {string.Join(' ', killed.Where(id => !ProcessState.HasEnded(id)))}");
    }

    /// <summary>Stops a process and its descendants with SIGSTOP (Linux). Returns their ids, parents first.</summary>
    public static List<int> Freeze(int process)
    {
        // Only a process that has stopped starts no further children. One that waits in the kernel may not stop at all.
        if (Signals.TrySend(process, Signals.Stop))
        {
            SpinWait.SpinUntil(() => ProcessState.HasStopped(process), StopPatience);
        }

        return [process, .. ChildrenOf(process).SelectMany(Freeze)];
    }

    public static void Thaw(int process)
    {
        ChildrenOf(process).ForEach(Thaw);
        Signals.TrySend(process, Signals.Continue);
    }

    private static List<int> ChildrenOf(int process) =>
    [
        .. from thread in UnlessEnded(() => Directory.GetDirectories($"/proc/{process}/task"))
           from child in UnlessEnded(() => File.ReadAllText(Path.Combine(thread, "children")).Split(' ', StringSplitOptions.RemoveEmptyEntries))
           select int.Parse(child, CultureInfo.InvariantCulture),
    ];

    // The files in /proc disappear when their process or thread ends.
    internal static string[] UnlessEnded(Func<string[]> read)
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
