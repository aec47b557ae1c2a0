using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>A throwaway Debian with a real systemd and without .NET (tests/tools/machine). The package's file is /mnt/mailproxy.deb.</summary>
internal sealed partial class Machine : WatchedProcess
{
    private readonly TempDirectory _folder;

    private Machine(ProcessStartInfo start, TempDirectory folder)
        : base(start) => _folder = folder;

    /// <summary>The process id of the machine's systemd, as seen from the host.</summary>
    public int Init { get; private set; }

    /// <summary>Skips the test if no machine can run here.</summary>
    public static async Task RequireAsync()
    {
        ForeignProgram.Require("systemd-nspawn", "nsenter", "findmnt", "pgrep");
        var kernel = await ForeignProgram.RunAsync("sh", ["-c", "grep -q overlay /proc/filesystems && test -w /sys/fs/cgroup"]);
        var canBoot = kernel.ExitCode == 0 && await Namespaces.CanMountAsync();
        Assert.SkipUnless(canBoot, "a machine with systemd needs root, overlayfs, and control groups that may be written");
    }

    /// <summary>Boots a machine on which the package is not installed yet.</summary>
    /// <param name="options">Options for systemd-nspawn. Without <c>--private-network</c>, the machine shares the network of the tests.</param>
    public static async Task<Machine> StartAsync(params string[] options)
    {
        await RequireAsync();
        var folder = new TempDirectory();
        var root = Environment.GetEnvironmentVariable("TESTED_ROOT") ?? "/";
        string[] arguments = [root, folder.Path, $"--bind-ro={await BuiltPackage.FileAsync()}:/mnt/mailproxy.deb", .. options];
        var machine = new Machine(new ProcessStartInfo(ShippedFile.Path("tests", "tools", "machine"), arguments) { RedirectStandardInput = true }, folder);
        try
        {
            var announced = InitLine().Match(await machine.SeeAsync("Its init is process"));
            Assert.True(announced.Success, machine.Output);
            machine.Init = int.Parse(announced.Groups["process"].Value, CultureInfo.InvariantCulture);
            const string DropIns = "/run/systemd/system/mailproxy-proxy.service.d";
            await machine.RunAsync($"mkdir -p {DropIns} && printf '[Service]\\nEnvironment=MAILPROXY__Rehearsal=0s\\n' >{DropIns}/no-warm-up.conf");
            await machine.RunAsync($"systemctl set-environment {string.Join(' ', ShortLived.Assignments)}");
            return machine;
        }
        catch
        {
            await machine.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the prefix for a command that runs in these namespaces of the machine.</summary>
    public string[] Enter(params string[] kinds) => Namespaces.Enter(Id, Init, kinds);

    /// <summary>Runs commands as root, and returns all that they print. Each of them must succeed.</summary>
    public async Task<string> RunAsync(string commands)
    {
        var result = await TryAsync(commands);
        if (result.ExitCode != 0)
        {
            Assert.Fail($"{commands}\n{result.All}\n{(await TryAsync("journalctl --no-pager --lines 40")).Output}");
        }

        return result.Output.Trim();
    }

    public Task<ProgramResult> TryAsync(string commands) => ForeignProgram.RunAsync(
        [.. Enter("--all"), "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", .. ShortLived.Assignments,
            "bash", "-ec", $"cd; exec 2>&1\n{commands}"],
        patience: TimeSpan.FromMinutes(5));

    /// <summary>Repeats a command until it succeeds.</summary>
    public Task WaitAsync(string command) => RunAsync($"for try in $(seq 1200); do if {command}; then exit 0; fi; sleep 0.1; done; exit 1");

    public override async ValueTask DisposeAsync()
    {
        EndInput();
        await ExitAsync();
        await base.DisposeAsync();
        _folder.Dispose();
    }

    [GeneratedRegex(@"^Its init is process (?<process>[0-9]+)\.$")]
    private static partial Regex InitLine();
}
