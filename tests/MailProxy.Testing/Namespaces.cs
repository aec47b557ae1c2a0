using System.Diagnostics;

namespace MailProxy.Testing;

/// <summary>
/// Command lines for tests/tools/namespace, which keeps what a rig does as root away from the host.
/// Each is a prefix: append the command that shall run in the namespaces.
/// </summary>
public static class Namespaces
{
    public static string Tool { get; } = ShippedFile.Path("tests", "tools", "namespace");

    /// <param name="options">Options of unshare, such as <c>--mount</c>.</param>
    public static string[] New(params string[] options) => [Tool, "new", .. options, "--"];

    /// <summary>Is refused unless the process is the owner or descends from it, and has such namespaces of its own.</summary>
    public static string[] Enter(int owner, int process, params string[] kinds) =>
        [Tool, "enter", $"{owner}", $"{process}", .. kinds, "--"];

    /// <summary>New namespaces with a copy of /etc, and with an empty /run and /var.</summary>
    /// <param name="folder">A folder of the test for the copy. It stays visible, even if it is below /var.</param>
    /// <param name="setup">Commands for bash that run there first. Each must succeed.</param>
    public static string[] NewSystem(string folder, string setup)
    {
        // One command a line, because "set -e" goes on after a failure on the left of "&&".
        var script = $"""
            set -eu
            cd "$0"
            cp -a /etc etc
            mount --bind etc /etc
            mount -t tmpfs tmpfs /run
            mount -t tmpfs tmpfs /var
            mkdir -p "$0"
            mount --no-canonicalize --bind . "$0"
            cd "$0"
            {setup}
            "$@" &
            wait $!
            """;
        return [.. New("--mount", "--pid", "--fork", "--kill-child", "--mount-proc"), "bash", "-c", script, folder];
    }

    /// <summary>True for root, if the kernel allows mounts in a new namespace.</summary>
    public static async Task<bool> CanMountAsync() => OperatingSystem.IsLinux() && Programs.Has("unshare")
        && await SucceedsAsync([.. New("--mount", "--pid", "--fork"), "mount", "-t", "tmpfs", "tmpfs", "/run"]);

    /// <summary>True if this process runs in namespaces that were made for the tests.</summary>
    public static Task<bool> AreOwnAsync(params string[] kinds) => SucceedsAsync([Tool, "is-own", .. kinds]);

    private static async Task<bool> SucceedsAsync(string[] command)
    {
        await using var process = new WatchedProcess(new ProcessStartInfo(command[0], command[1..]));
        return await process.ExitAsync() == 0;
    }
}
