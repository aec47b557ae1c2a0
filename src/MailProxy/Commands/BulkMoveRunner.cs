namespace MailProxy.Commands;

/// <summary>
/// Runs a command that moves many users. After the first Ctrl-C the command begins no more moves, and finishes those that have begun. After a second Ctrl-C the
/// command leaves moves unfinished, and <c>--resume</c> can continue them. A third Ctrl-C ends the process.
/// </summary>
internal static class BulkMoveRunner
{
    /// <param name="hangUp">Cancelled when a client of the admin API has disconnected. This has the same effect as one Ctrl-C.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        BulkMoveArguments arguments, ParseResult parsed,
        Func<MoveContext, BulkMoveRequest, BulkMoveReport, CancellationToken, CancellationToken, Task<int>> run, CancellationToken hangUp)
    {
        var report = new BulkMoveReport(Terminal.Out, arguments.IsJson(parsed), TimeProvider.System);
        using var finish = CancellationTokenSource.CreateLinkedTokenSource(hangUp);
        using var stop = new CancellationTokenSource();

        // If a node runs this command for a client of the admin API, the command must not handle the process's signals.
        using var interrupt = Terminal.IsRemote ? null : PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = Terminal.IsRemote ? null : PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        try
        {
            await using var context = MoveContextFactory.Create(arguments.File(parsed), arguments.Overrides(parsed));
            return await run(context, arguments.Request(parsed), report, finish.Token, stop.Token);
        }
        catch (Exception exception) when (exception is InvalidConfigurationException or CertificateFileException or ConsulException or MoveException)
        {
            report.Problem(exception.Message);
            return 1;
        }
        catch (OperationCanceledException)
        {
            report.Problem(stop.IsCancellationRequested
                ? "Stopped. The moves under way were not finished, and some users may be on hold. Repeat the command with --resume soon."
                : "This command lost its lock on the plan in Consul. Repeat the command with --resume.");
            return 1;
        }

        void OnSignal(PosixSignalContext context)
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            context.Cancel = true;
            if (finish.IsCancellationRequested)
            {
                stop.Cancel();
                return;
            }

            report.Say("Interrupted: finishing the moves under way. Press Ctrl-C again to leave them where they are.");
            finish.Cancel();
        }
    }
}
