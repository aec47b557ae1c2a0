using System.ComponentModel;
using System.Diagnostics;

namespace MailProxy.Moves.Stores;

/// <summary>
/// Runs the operator's command (<c>--via</c>) to move a user's mail. This is for stores that have no move API. The command runs once, while the user's logins
/// wait. The command's arguments are the user, the old store and the new store. The environment variables MAILPROXY_USER, MAILPROXY_FROM and MAILPROXY_TO have
/// the same values as the arguments. MAILPROXY_MOVE has the id of the move. Exit code 0 means that all mail is at the new store. When an interrupted move is
/// resumed, the command runs again.
/// </summary>
internal sealed class CommandMover(string command, TextWriter output) : NoMover
{
    public override async Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        if (!isLast)
        {
            return;
        }

        using var process = Start(move);
        var lines = Task.WhenAll(PrintAsync(process.StandardOutput), PrintAsync(process.StandardError));
        try
        {
            await process.WaitForExitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The command must have stopped before the old store serves the user again.
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
            throw;
        }

        await lines;
        if (process.ExitCode != 0)
        {
            throw new MoveException($"'{command}' ended with exit code {process.ExitCode}");
        }
    }

    private Process Start(MoveRecord move)
    {
        // The command is not run through a shell, because a user name could contain shell commands.
        var start = new ProcessStartInfo(command, [move.User, move.From, move.To])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["MAILPROXY_USER"] = move.User;
        start.Environment["MAILPROXY_FROM"] = move.From;
        start.Environment["MAILPROXY_TO"] = move.To;
        start.Environment["MAILPROXY_MOVE"] = move.Id;
        try
        {
            return Process.Start(start) ?? throw new MoveException($"'{command}' did not start");
        }
        catch (Exception exception) when (exception is Win32Exception or FileNotFoundException)
        {
            throw new MoveException($"'{command}' cannot be run: {exception.Message}", exception);
        }
    }

    private async Task PrintAsync(StreamReader reader)
    {
        while (await reader.ReadLineAsync() is { } line)
        {
            await output.WriteLineAsync($"         {line}");
        }
    }
}
