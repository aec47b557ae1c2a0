using System.ComponentModel;
using System.Diagnostics;
using MailProxy.Hosting.Systemd;

namespace MailProxy.Setup;

/// <summary>Runs this program with the rights that a node has as a service. Root can read every file, so root's own check says little.</summary>
/// <param name="unit">The service's unit; null if only the user is known.</param>
internal sealed class ServiceAccount(string user, ServiceUnit? unit)
{
    public const string UsualUser = "mailproxy";

    // Like systemd's own copies of credentials, those for a check are kept in memory, not on a disk.
    private const string MemoryFolder = "/run";

    public string User => user;

    /// <summary>Returns the account of the service that uses a configuration. Returns null if no service uses it, or if the service runs as root.</summary>
    public static ServiceAccount? Of(string file, bool isStore)
    {
        var unit = UnitOf(isStore);
        var isForService = Path.GetDirectoryName(file) == Path.GetDirectoryName(DefaultFile.OfSystem) || unit.StartsWith(file);
        return isForService && (unit.IsInstalled ? unit.User : UsualUser) is { } user ? new ServiceAccount(user, unit) : null;
    }

    /// <summary>If the service runs as this user, the account has its groups and credentials, wherever the configuration is.</summary>
    public static ServiceAccount Named(string user, bool isStore)
    {
        var unit = UnitOf(isStore);
        return new(user, unit.User == user ? unit : null);
    }

    /// <summary>Runs <c>mailproxy ARGUMENTS</c> as the user, and prints its output. The caller must be root.</summary>
    /// <returns>The exit code, and whether it failed with words on standard error; or the reason why the program cannot run as that user.</returns>
    public async Task<(int? ExitCode, bool HasErrors, string? Problem)> RunAsync(IReadOnlyList<string> arguments, CancellationToken stop)
    {
        var id = await RunAsync(["id", "-G", "--", user], null, stop);
        if (id.ExitCode != 0)
        {
            return (null, false, $"there is no user {user}");
        }

        // The first of a user's groups is the user's own.
        var groups = id.Output.Split(' ', StringSplitOptions.TrimEntries);
        string[] asUser =
        [
            "setpriv", $"--reuid={user}", $"--regid={unit?.Group ?? groups[0]}", $"--groups={string.Join(',', groups.Concat(unit?.SupplementaryGroups ?? []))}", "--",
        ];
        var assembly = Path.Combine(AppContext.BaseDirectory, "mailproxy.dll");
        var trial = await RunAsync([.. asUser, "test", "-x", Environment.ProcessPath!, "-a", "-x", AppContext.BaseDirectory], null, stop);
        if (trial.ExitCode != 0)
        {
            return (null, false, trial.Errors.Length > 0 ? trial.Errors.Trim() : $"the user {user} may not run the program in {AppContext.BaseDirectory}");
        }

        string[] program = Path.GetFileName(Environment.ProcessPath) == "dotnet" ? [Environment.ProcessPath!, assembly] : [Environment.ProcessPath!];
        var credentials = unit?.CredentialFiles.Any() == true ? Path.Combine(MemoryFolder, $"mailproxy-check-{Guid.NewGuid():N}") : null;
        try
        {
            if (credentials is not null && await CopyCredentialsAsync(credentials, stop) is { } problem)
            {
                return (null, false, problem);
            }

            var run = await RunAsync([.. asUser, .. program, .. arguments], credentials, stop, showsOutput: true);
            await Console.Error.WriteAsync(run.Errors);
            return (run.ExitCode, run.ExitCode != 0 && run.Errors.Length > 0, null);
        }
        finally
        {
            if (System.IO.Directory.Exists(credentials))
            {
                System.IO.Directory.Delete(credentials, recursive: true);
            }
        }
    }

    private static ServiceUnit UnitOf(bool isStore) => new($"mailproxy-{(isStore ? "store" : "proxy")}.service", ServiceUnit.Folders);

    private static async Task<(int ExitCode, string Output, string Errors)> RunAsync(
        string[] command, string? credentials, CancellationToken stop, bool showsOutput = false)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = !showsOutput, RedirectStandardError = true, WorkingDirectory = "/" };
        if (credentials is not null)
        {
            start.Environment["CREDENTIALS_DIRECTORY"] = credentials;
        }

        try
        {
            var (code, output, errors) = await OperatorProgram.RunAsync(start, needsOutput: true, Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
            return (code!.Value, output, errors);
        }
        catch (Win32Exception)
        {
            return (1, "", $"the program {command[0]} is not installed");
        }
    }

    // The folder stays root's, so that the user cannot change what root writes or deletes there. Only the user can read the files.
    private async Task<string?> CopyCredentialsAsync(string folder, CancellationToken stop)
    {
        foreach (var (name, file) in unit!.CredentialFiles)
        {
            var copy = await RunAsync(["install", "-D", "-m", "400", "-o", user, "--", file, Path.Combine(folder, name)], null, stop);
            if (copy.ExitCode != 0)
            {
                return copy.Errors.Trim();
            }
        }

        return null;
    }
}
