using System.Runtime.InteropServices;

namespace MailProxy.Moves.Copying;

/// <summary>Finds and ends processes by /proc (proc(5)). For Linux only.</summary>
internal static partial class LinuxProcesses
{
    private const int SetChildSubreaper = 36;
    private const int KillSignal = 9;
    private const int NoHang = 1;

    /// <summary>Makes this process the parent of every descendant whose own parent ends, even if the descendant has begun a new session.</summary>
    public static bool AdoptOrphans() => Prctl(SetChildSubreaper, 1, 0, 0, 0) == 0;

    /// <summary>After this call, a signal to the process group of the parent does not reach this process.</summary>
    public static void LeaveGroup() => _ = SetProcessGroup(0, 0);

    /// <summary>Collects the children that have ended, and returns true if others are left. No Process object may be waiting for a child.</summary>
    public static bool HasChildren()
    {
        int ended;
        do
        {
            ended = WaitForChild(-1, out _, NoHang);
        }
        while (ended > 0);
        return ended == 0;
    }

    /// <summary>
    /// Sends SIGKILL to the chosen processes and their descendants, but never to this process. Parents come first, so that no script sees a command fail and
    /// goes on with its next line.
    /// </summary>
    /// <returns>The ids of the processes that were still running.</returns>
    public static IReadOnlyList<int> KillTrees(Func<int, bool> isRoot)
    {
        var parents = Running();
        var children = parents.ToLookup(process => process.Value, process => process.Key);
        var roots = parents.Keys.Where(isRoot).ToHashSet();
        var found = roots.Where(id => !roots.Contains(parents[id])).ToList();
        var seen = found.ToHashSet();
        for (var next = 0; next < found.Count; next++)
        {
            found.AddRange(children[found[next]].Where(seen.Add));
        }

        found.Remove(Environment.ProcessId);
        found.ForEach(id => _ = Kill(id, KillSignal));
        return found;
    }

    /// <summary>Returns a variable of the environment with which a process began. Null if there is none, or if the process is another user's.</summary>
    public static string? VariableOf(int process, string name) =>
        Array.Find(Read(process, "environ").Split('\0'), entry => entry.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];

    // Returns the parent of each process that has not ended.
    private static Dictionary<int, int> Running()
    {
        var parents = new Dictionary<int, int>();
        foreach (var folder in System.IO.Directory.EnumerateDirectories("/proc"))
        {
            // The line is "ID (NAME) STATE PARENT ...", and a name may contain blanks and brackets.
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id) && Read(id, "stat") is var line
                && line[(line.LastIndexOf(')') + 1)..].Split(' ', 4) is [_, not ("Z" or "X"), var parent, _])
            {
                parents[id] = int.Parse(parent, CultureInfo.InvariantCulture);
            }
        }

        return parents;
    }

    private static string Read(int process, string file)
    {
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/{file}"), Encoding.Latin1);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Prctl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport("libc", EntryPoint = "setpgid")]
    private static partial int SetProcessGroup(int process, int group);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static partial int WaitForChild(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}
