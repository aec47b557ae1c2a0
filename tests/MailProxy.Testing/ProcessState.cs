namespace MailProxy.Testing;

/// <summary>Reads from /proc (Linux) whether a signal has had its effect on all threads of a process.</summary>
public static class ProcessState
{
    /// <summary>Also true if the process has ended.</summary>
    public static bool HasStopped(int process) => OfThreads(process).All(state => state is 'T' or 't' or 'Z' or 'X');

    /// <summary>Also true of a zombie, which holds nothing but its id.</summary>
    public static bool HasEnded(int process) => OfThreads(process).All(state => state is 'Z' or 'X');

    // The state follows the thread's name, which is in parentheses.
    private static IEnumerable<char> OfThreads(int process) =>
        from thread in ProcessTree.UnlessEnded(() => Directory.GetDirectories($"/proc/{process}/task"))
        from stat in ProcessTree.UnlessEnded(() => File.ReadAllLines(Path.Combine(thread, "stat")))
        select stat[stat.LastIndexOf(')') + 2];
}
