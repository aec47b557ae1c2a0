using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace MailProxy.Moves.Copying;

/// <summary>
/// The process between a move and its copy command: <c>mailproxy copy-guard COMMAND ARGUMENTS</c>. A move that is killed cannot end its command, so the guard
/// does that. The move writes a byte to the guard's input every second. When the input ends or stays silent, the guard kills the command and all that it has
/// started. The guard exits with the command's exit code.
/// </summary>
internal static class CopyGuard
{
    /// <summary>The first argument of the program. It is not a command for operators.</summary>
    public const string Verb = "copy-guard";

    /// <summary>Comes before the guard's own reason for a failure, on standard error.</summary>
    public const string ProblemMark = "mailproxy copy-guard: ";

    public static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    // Shorter than a move's lock in Consul lasts (15 s). So the copy of a suspended move ends before another command can take the move over.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    // After the command has ended, its children get this long to end by themselves. A logger, for example, still has lines to write.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(0.5);

    // A process outlasts SIGKILL if it belongs to another user, or hangs in the kernel.
    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    public static async Task<int> RunAsync(string command, IEnumerable<string> arguments, TimeProvider time)
    {
        var signalled = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSignal);
        using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, OnSignal);
        if (OperatingSystem.IsLinux() && !LinuxProcesses.AdoptOrphans())
        {
            return Fail("was not run, because this system does not let MailProxy keep track of its children (PR_SET_CHILD_SUBREAPER)");
        }

        // The command is not run through a shell, because a user name could contain shell commands.
        using var process = new Process { StartInfo = new ProcessStartInfo(command, arguments) { RedirectStandardInput = true } };
        try
        {
            process.Start();
        }
        catch (Exception exception) when (exception is Win32Exception or InvalidOperationException)
        {
            return Fail($"cannot be run: {exception.Message}");
        }

        // After the start, so that the command stays in the terminal's process group, where ssh can ask for a password.
        if (OperatingSystem.IsLinux())
        {
            LinuxProcesses.LeaveGroup();
        }

        process.StandardInput.Close();
        var stopped = Task.WhenAny(signalled.Task, WatchMoveAsync(time)).Unwrap();
        var hasEnded = await Task.WhenAny(process.WaitForExitAsync(), stopped) != stopped;
        if (hasEnded && !await WaitAsync(() => !IsAnyLeft(process), Grace, time))
        {
            await Console.Error.WriteLineAsync("The copy command has left processes behind. They are killed.");
        }

        return !await WaitAsync(() => TryKillAll(process), KillLimit, time) ? Fail("has started a process that cannot be killed; end it before the next move")
            : hasEnded ? process.ExitCode
            : Fail($"was killed, because {await stopped}");

        void OnSignal(PosixSignalContext context)
        {
            context.Cancel = true;
            signalled.TrySetResult($"its guard got {context.Signal}");
        }
    }

    private static async Task<string> WatchMoveAsync(TimeProvider time)
    {
        var input = Console.OpenStandardInput();
        try
        {
            while (await Task.Run(input.ReadByte).WaitAsync(Silence, time) >= 0)
            {
                // The move is alive.
            }

            return "the move has ended";
        }
        catch (TimeoutException)
        {
            return $"the move stood still for {Silence.TotalSeconds:0} s";
        }
    }

    private static bool IsAnyLeft(Process process) => !process.HasExited || (OperatingSystem.IsLinux() && LinuxProcesses.HasChildren());

    private static bool TryKillAll(Process process)
    {
        if (!IsAnyLeft(process))
        {
            return true;
        }

        if (OperatingSystem.IsLinux())
        {
            LinuxProcesses.KillTrees(id => id == Environment.ProcessId);
        }
        else
        {
            process.Kill(entireProcessTree: true);
        }

        return false;
    }

    private static async Task<bool> WaitAsync(Func<bool> isDone, TimeSpan limit, TimeProvider time)
    {
        // The looks are counted, so that a machine that stalls does not use up the limit.
        for (var left = limit; !isDone(); left -= Look)
        {
            if (left <= TimeSpan.Zero)
            {
                return false;
            }

            await Task.Delay(Look, time);
        }

        return true;
    }

    private static int Fail(string problem)
    {
        Console.Error.WriteLine(ProblemMark + problem);
        return 1;
    }
}
