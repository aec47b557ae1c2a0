namespace MailProxy.Commands;

/// <summary><c>mailproxy user move USER STORE</c>: moves a user with all mail to another store. See docs/moving-users.md.</summary>
internal static class UserMoveCommand
{
    private static readonly TimeSpan ExplainLimit = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "The canonical name, or an address." };
        var to = new Argument<string?>("STORE") { Description = "The store to move to.", Arity = ArgumentArity.ZeroOrOne };
        var arguments = ConfigArguments.OfOperator();
        var resume = new Option<bool>("--resume") { Description = "Continue a move that was interrupted." };
        var abort = new Option<bool>("--abort") { Description = "Undo a move that was interrupted." };
        var status = new Option<bool>("--status") { Description = "Show how far a move is." };
        var via = new Option<string?>("--via")
        {
            Description = "For stores without a move API: a command that copies the mail. It is run with user, old store and new store while the user is on hold. Give it again with --resume.",
        };
        var purge = new Option<bool>("--purge") { Description = "At the end, delete the old copy at the old store. Does nothing with --via." };
        var server = new Option<string?>("--server")
        {
            Description = "Move to this server of the store that the user lives at already. Nothing is copied. By its name or address.",
        };
        var timeout = new Option<int>("--timeout")
        {
            Description = "Seconds that the user may wait on hold before the move is undone.",
            DefaultValueFactory = _ => 60,
        };
        var skip = new Option<bool>("--skip-damaged") { Description = "Leave messages behind that are damaged at the old store, instead of undoing the move." };
        var json = new Option<bool>("--json") { Description = "One JSON object a line instead of text." };
        CommandChecks.RequireNumber(timeout, 1, 3_600);
        var command = new Command("move", "Move a user and their mail to another store. May be interrupted at any time.")
        {
            user, to, resume, abort, status, via, purge, server, timeout, skip, json,
        };
        arguments.AddTo(command);
        command.Validators.Add(result =>
        {
            var kinds = new[] { resume, abort, status }.Count(option => result.GetValue(option));
            if (kinds > 1)
            {
                result.AddError("Give only one of --resume, --abort and --status.");
            }
            else if (kinds == 0 && result.GetValue(to) is null)
            {
                result.AddError("Name the STORE to move to, or give --resume, --abort or --status.");
            }
            else if (result.GetValue(server) is not null && (kinds == 1 || result.GetValue(via) is not null || result.GetValue(purge)))
            {
                result.AddError("--server copies and deletes nothing, and is given only when a move begins.");
            }
            else if (kinds == 1 && result.GetValue(to) is not null)
            {
                result.AddError("Leave STORE out: --resume, --abort and --status are about a move that has begun.");
            }
        });
        command.SetAction((parsed, hangUp) => RunAsync(
            parsed.GetValue(status) ? arguments.File(parsed) : arguments.AnnouncedFile(parsed),
            arguments.Overrides(parsed),
            new MoveRequest(
                parsed.GetRequiredValue(user),
                parsed.GetValue(to),
                parsed.GetValue(resume) ? MoveRequestKind.Resume
                    : parsed.GetValue(abort) ? MoveRequestKind.Abort
                    : parsed.GetValue(status) ? MoveRequestKind.Status
                    : MoveRequestKind.Begin,
                new MoveSettings(
                    parsed.GetValue(via), parsed.GetValue(purge), TimeSpan.FromSeconds(parsed.GetValue(timeout)), parsed.GetValue(server),
                    parsed.GetValue(skip))),
            new MoveReport(Terminal.Out, parsed.GetValue(json)),
            hangUp));
        return command;
    }

    private static async Task<int> RunAsync(
        string file, IReadOnlyList<string> overrides, MoveRequest request, MoveReport report, CancellationToken hangUp)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(hangUp);

        // If a node runs this command for a client of the admin API, the command must not handle the process's signals.
        using var interrupt = Terminal.IsRemote ? null : PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = Terminal.IsRemote ? null : PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        try
        {
            await using var context = MoveContextFactory.Create(file, overrides);
            return await RunAsync(new UserMove(context, report.CopierOutput), request, report, stop.Token);
        }
        catch (Exception exception) when (exception is InvalidConfigurationException or CertificateFileException or ConsulException or MoveException)
        {
            report.Problem(exception.Message);
            return 1;
        }

        void OnSignal(PosixSignalContext context)
        {
            // The first signal cancels the command, and a second signal ends the process at once. In both cases, the move can be resumed.
            context.Cancel = !stop.IsCancellationRequested;
            stop.Cancel();
        }
    }

    private static async Task<int> RunAsync(UserMove move, MoveRequest request, MoveReport report, CancellationToken stop)
    {
        string problem;
        try
        {
            return await move.RunAsync(request, report, stop);
        }
        catch (MoveException exception)
        {
            problem = exception.Message;
        }
        catch (OperationCanceledException)
        {
            problem = "Interrupted.";
        }

        report.Problem(problem);
        if (stop.IsCancellationRequested || request.Kind != MoveRequestKind.Begin)
        {
            await ExplainAsync(move, request.User, report);
        }

        return 1;
    }

    private static async Task ExplainAsync(UserMove move, string user, MoveReport report)
    {
        using var limit = new CancellationTokenSource(ExplainLimit);
        try
        {
            if (await move.ExplainAsync(user, limit.Token) is { } text)
            {
                report.Problem(text);
            }
        }
        catch (Exception exception) when (exception is MoveException or OperationCanceledException)
        {
            var why = exception is MoveException ? exception.Message : $"Consul did not answer within {ExplainLimit.TotalSeconds:0} s.";
            report.Problem($"The state of this move is not known now: {why} Ask again with: mailproxy user move {ShellWord.Of(user)} --status.");
        }
    }
}
