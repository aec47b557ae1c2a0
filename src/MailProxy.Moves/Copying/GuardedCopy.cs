using System.ComponentModel;
using System.Diagnostics;

namespace MailProxy.Moves.Copying;

/// <summary>Runs a copy command under a <see cref="CopyGuard"/>, and prints its output.</summary>
/// <param name="program">The words that start this program.</param>
internal sealed class GuardedCopy(IReadOnlyList<string> program, TextWriter output, TimeProvider time)
{
    // Every process of a copy inherits this variable, whose value is "MOVE EPOCH". By it, a process is found even if its guard was killed.
    private const string Mark = "MAILPROXY_COPY";

    // The time that processes get to go after SIGKILL, and that their last output gets to arrive.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private string? _problem;

    /// <summary>Kills what is left on this machine of the move's copy commands, and waits until it is gone. A later run of the move is left alone.</summary>
    /// <exception cref="MoveException">A process does not end.</exception>
    public static async Task EndLeftoversAsync(MoveRecord move, TimeProvider time)
    {
        bool IsLeftover(int process) => LinuxProcesses.VariableOf(process, Mark)?.Split(' ') is [var id, var run] && id == move.Id
            && int.TryParse(run, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch) && epoch <= move.Epoch;
        for (var left = Patience; OperatingSystem.IsLinux() && LinuxProcesses.KillTrees(IsLeftover) is { Count: > 0 } running; left -= Look)
        {
            if (left <= TimeSpan.Zero)
            {
                throw new MoveException($"A copy command of this move still runs and cannot be killed (process {string.Join(", ", running)}). End it first");
            }

            await Task.Delay(Look, time);
        }
    }

    /// <summary>However this method ends, it first waits until the command and its children are gone.</summary>
    /// <exception cref="MoveException">The command failed.</exception>
    public async Task RunAsync(string command, MoveRecord move, IReadOnlyDictionary<string, string> variables, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var guard = Start(command, move, variables);
        using var printing = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        var lines = Task.WhenAll(PrintAsync(guard.StandardOutput, printing.Token), PrintAsync(guard.StandardError, printing.Token));
        var exit = guard.WaitForExitAsync(CancellationToken.None);
        await BeatAsync(guard.StandardInput.BaseStream, exit, cancellationToken);
        await exit;
        try
        {
            await EndLeftoversAsync(move, time);
        }
        finally
        {
            // A process that is no descendant can have the output open too, such as an ssh master that ran before.
            printing.CancelAfter(Patience / 5);
            await lines.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (guard.ExitCode != 0)
        {
            throw new MoveException($"'{command}' {_problem ?? $"ended with exit code {guard.ExitCode}"}");
        }
    }

    // Closes the guard's input at the end, which makes the guard kill the command.
    private async Task BeatAsync(Stream input, Task exit, CancellationToken cancellationToken)
    {
        try
        {
            await using (input)
            {
                while (!exit.IsCompleted && !cancellationToken.IsCancellationRequested)
                {
                    input.WriteByte(0);
                    await exit.WaitAsync(CopyGuard.Beat, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
        catch (IOException)
        {
            // The guard has just ended.
        }
    }

    private Process Start(string command, MoveRecord move, IReadOnlyDictionary<string, string> variables)
    {
        var start = new ProcessStartInfo(program[0], [.. program.Skip(1), CopyGuard.Verb, command, move.User, move.From, move.To])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        start.Environment[Mark] = string.Create(CultureInfo.InvariantCulture, $"{move.Id} {move.Epoch}");
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new MoveException($"'{command}' cannot be run: {exception.Message}", exception);
        }
    }

    private async Task PrintAsync(StreamReader reader, CancellationToken cancellationToken)
    {
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Split(CopyGuard.ProblemMark, 2) is [var before, var problem])
            {
                (line, _problem) = (before, problem);
            }

            if (line.Length > 0)
            {
                await output.WriteLineAsync($"         {line}");
            }
        }
    }
}
