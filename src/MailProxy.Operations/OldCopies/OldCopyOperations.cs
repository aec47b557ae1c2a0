using MailProxy.Moves.OldCopies;
using MailProxy.Operations.Moving;

namespace MailProxy.Operations.OldCopies;

/// <summary>The commands that purge and merge old copies, and list and restore set-aside mail. See docs/old-copies.md.</summary>
internal static class OldCopyOperations
{
    public static Task<Ended> PurgeUserAsync(OperationCall call, PurgeUserRequest request) =>
        PurgeAsync(call, request.DryRun, run => run.OfUserAsync(request.User, request.From, call.Stop));

    public static Task<Ended> PurgeStoreAsync(OperationCall call, PurgeStoreRequest request)
    {
        var age = Request.AgeOf(request.OlderThan)!.Value;
        return PurgeAsync(call, request.DryRun, run => run.OfStoreAsync(request.Store, age, request.Users, request.Parallel, call.Stop));
    }

    public static Task<Ended> MergeAsync(OperationCall call, MergeUserRequest request) =>
        AddAsync(call, request.OldName, merge => merge.MergeAsync(request.User, request.From!, request.All, call.Stop));

    public static Task<Ended> RestoreAsync(OperationCall call, RestoreSetAsideRequest request) =>
        AddAsync(call, request.OldName, merge => merge.RestoreAsync(request.User, request.File, mayReadAnyFile: call.IsInTerminal, call.Stop));

    public static Task<Ended> EraseAsync(OperationCall call, EraseUserRequest request)
    {
        var report = new MoveReport(MoveOperations.OutputOf(call));
        return RunAsync(call, report, context => new UserErase(context, report).RunAsync(request.User, call.Stop));
    }

    public static async Task<SetAsideAnswer> ListAsync(OperationCall call, SetAsideRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        await context.StartAsync(call.Stop);
        if (call.IsInTerminal)
        {
            await context.SetAside.ForgetGoneAsync(call.Stop);
        }

        var search = await SetAsideSearch.RunAsync(context, context.Router.Stores, call.Stop);
        var files = request.User is null ? search.Files : search.Of(request.User);

        // The name as typed comes first, because the files of a closed account stay.
        if (request.User is { } name && files.Count == 0 && (await context.LookUpAsync(name, call.Stop)).Users is [var user])
        {
            files = search.Of(user.Name);
        }

        return new([.. files.Select(found => found.File)], search.NotAsked);
    }

    private static Task<Ended> PurgeAsync(OperationCall call, bool isDryRun, Func<PurgeRun, Task<bool>> run)
    {
        var report = new PurgeReport(MoveOperations.OutputOf(call), isDryRun, call.Cluster.Time);
        return RunAsync(call, report, context => run(new(context, isDryRun, report)));
    }

    private static Task<Ended> AddAsync(OperationCall call, string? oldName, Func<UserMerge, Task<bool>> run)
    {
        var report = new MoveReport(MoveOperations.OutputOf(call));
        return RunAsync(call, report, context => run(new(context, oldName, report)));
    }

    /// <summary>Runs a command that may be interrupted and repeated.</summary>
    public static async Task<Ended> RunAsync(OperationCall call, CommandReport report, Func<MoveContext, Task<bool>> run)
    {
        try
        {
            return await MoveOperations.RunAsync(call, report, run);
        }
        catch (OperationCanceledException) when (call.Stop.IsCancellationRequested)
        {
            report.Problem("Interrupted. To do the rest, repeat the command.");
            return new(IsDone: false);
        }
    }
}
