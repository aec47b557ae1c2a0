using MailProxy.MoveApi;
using MailProxy.Moves.Bulk;

namespace MailProxy.Operations.Moving;

/// <summary>The commands that move users. See docs/moving-users.md. Their errors are reports too, so that each line of their JSON is an object.</summary>
internal static class MoveOperations
{
    private static readonly TimeSpan ExplainLimit = TimeSpan.FromSeconds(5);

    public static Task<Ended> MoveUserAsync(OperationCall call, MoveUserRequest request)
    {
        var report = new MoveReport(OutputOf(call));
        return RunAsync(call, report, context => MoveAsync(call, new UserMove(context, report.CopierOutput), request.ToMove(), report));
    }

    /// <summary>The same for one of several moves, which share their routes and connections.</summary>
    public static async Task MoveOneOfManyAsync(OperationCall call, MoveContext context, MoveUserRequest request)
    {
        var report = new MoveReport(OutputOf(call));
        try
        {
            await MoveAsync(call, new UserMove(context, report.CopierOutput), request.ToMove(), report);
        }
        catch (Exception exception) when (IsRefusal(exception))
        {
            report.Problem(call.Cluster.Explain(exception.Message, exception));
        }
    }

    public static Task<Ended> DrainStoreAsync(OperationCall call, DrainStoreRequest request) => MoveManyAsync(call, (context, report, stop) =>
        new StoreDrain(
            context, request.Store,
            request.ToMove() with { To = request.To, Weights = BulkRequest.WeightsOf(request.Weights), ByFree = request.By is not null }, report)
            .RunAsync(call.Stop, stop));

    public static Task<Ended> MoveDomainAsync(OperationCall call, MoveDomainRequest request) => MoveManyAsync(call, (context, report, stop) =>
        new DomainMove(context, request.Domain.ToLowerInvariant(), request.Store, request.ToMove(), report).RunAsync(call.Stop, stop));

    public static Task<Ended> RebalanceAsync(OperationCall call, RebalanceRequest request) =>
        MoveSlotsAsync(call, new SlotRequest(BulkRequest.WeightsOf(request.Weights), request.Add, null), request.ToRebalance());

    public static Task<Ended> AssignSlotsAsync(OperationCall call, AssignSlotsRequest request)
    {
        var (from, to) = AssignSlotsRequest.TryRange(request.Range)!.Value;
        return MoveSlotsAsync(call, new SlotRequest(new Dictionary<string, int>(), [], (from, to, request.Store)), request.ToMove());
    }

    private static bool IsRefusal(Exception exception) =>
        exception is OperationException or CertificateFileException or ConsulException or MoveException;

    public static MoveOutput OutputOf(OperationCall call) =>
        new((text, line) => call.Report(new MoveAnswer(call.SetAside.Complete(line), text)), call.Remarks, call.Notes);

    private static Task<Ended> MoveSlotsAsync(OperationCall call, SlotRequest slots, BulkMoveRequest request) =>
        MoveManyAsync(call, (context, report, stop) => new SlotRebalance(context, slots, request, report).RunAsync(call.Stop, stop));

    private static async Task<Ended> MoveManyAsync(OperationCall call, Func<MoveContext, BulkMoveReport, CancellationToken, Task<bool>> run)
    {
        var report = new BulkMoveReport(OutputOf(call), call.Cluster.Time);

        // Listing the users may take minutes, and leaves no move to finish.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Abandon);
        await using var listing = call.Stop.Register(() => stop.CancelAfter(report.IsPlanned ? Timeout.InfiniteTimeSpan : TimeSpan.Zero));
        try
        {
            return await RunAsync(call, report, context => run(context, report, stop.Token));
        }
        catch (OperationCanceledException) when (!report.IsPlanned)
        {
            report.Problem("Interrupted while the users were listed. Nobody was moved.");
            return new(IsDone: false);
        }
        catch (OperationCanceledException)
        {
            report.Problem(call.Abandon.IsCancellationRequested
                ? "Stopped. The moves under way were not finished, and some users may be on hold. Repeat the command with --resume soon."
                : "This command lost its lock on the plan in Consul. Repeat the command with --resume.");
            return new(IsDone: false);
        }
    }

    public static async Task<Ended> RunAsync(OperationCall call, CommandReport report, Func<MoveContext, Task<bool>> run)
    {
        try
        {
            await using var context = call.Cluster.OpenMoves(call.Operator, call.Unattended);
            context.SetAside.Note = call.SetAside.Add;
            var isDone = await run(context);

            // A move counts as done although its purge has failed, but not if that has harmed a live mailbox.
            if (context.Saved.Alarm is { } alarm && isDone)
            {
                throw new MoveException(alarm);
            }

            return new(isDone);
        }
        catch (Exception exception) when (IsRefusal(exception))
        {
            report.Problem(call.Cluster.Explain(exception.Message, exception));
            return new(IsDone: false);
        }
    }

    private static async Task<bool> MoveAsync(OperationCall call, UserMove move, MoveRequest request, MoveReport report)
    {
        string problem;
        try
        {
            return await move.RunAsync(request, report, call.Stop);
        }
        catch (MoveException exception) when (exception.IsAboutStaleRecord)
        {
            report.Problem(exception.Message);
            return false;
        }
        catch (MoveException exception)
        {
            problem = call.Cluster.Explain(exception.Message, exception);
        }
        catch (OperationCanceledException)
        {
            problem = "Interrupted.";
        }

        report.Problem(problem);
        if (call.Stop.IsCancellationRequested || request.Kind is not (MoveRequestKind.Begin or MoveRequestKind.DryRun))
        {
            await ExplainAsync(move, request.User, report, call.Cluster.Time);
        }

        return false;
    }

    private static async Task ExplainAsync(UserMove move, string user, MoveReport report, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(ExplainLimit, time);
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
