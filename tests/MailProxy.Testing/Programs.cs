namespace MailProxy.Testing;

/// <summary>Finds the programs that tests run.</summary>
public static class Programs
{
    // The quick run may use these: what the README asks for, and the shell that each Unix has.
    private static readonly string[] Everywhere = ["dotnet", "bash", "python3", "sh"];

    /// <summary>
    /// Starts the command line of a server that a test may freeze. In the runner's process group, it would get SIGHUP and
    /// SIGCONT whenever Linux finds that group orphaned, as it does when the copy command of another test's move ends.
    /// </summary>
    public static string[] OwnSession => !Tier.IsQuickRun && Find("setsid") is { } setsid ? [setsid] : [];

    public static bool Has(string name) => Find(name) is not null;

    /// <summary>Returns the path of a program, or null if it is not installed.</summary>
    /// <param name="name">A name in PATH, or a whole path.</param>
    public static string? Find(string name)
    {
        RefuseInQuickRun(name);
        if (Path.IsPathRooted(name))
        {
            return File.Exists(name) ? name : null;
        }

        // Daemons are in the sbin folders, which a user's PATH often lacks.
        var path = Environment.GetEnvironmentVariable("PATH") ?? "";
        string[] folders = [.. path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries), "/usr/sbin", "/sbin"];
        return folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
    }

    /// <summary>Makes a forgotten trait fail on a machine that happens to have the program, too.</summary>
    private static void RefuseInQuickRun(string name)
    {
        if (Tier.IsQuickRun && !Everywhere.Contains(Path.GetFileName(name)))
        {
            throw new InvalidOperationException(
                $"The quick run does not use {name}. Give this test [Trait(Tier.Name, Tier.Servers)].");
        }
    }
}
