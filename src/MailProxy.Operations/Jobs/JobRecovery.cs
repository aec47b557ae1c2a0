using MailProxy.Moves.Jobs;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;

namespace MailProxy.Operations.Jobs;

/// <summary>Takes up a job whose node has died or stopped. Nothing is changed before the job's records have been compared with the stores.</summary>
internal static class JobRecovery
{
    // A record that no node has written for so long is from a restored Consul, or the operator has had time for other plans.
    private static readonly TimeSpan GreatestAge = TimeSpan.FromHours(1);

    private const string Advice = "Was Consul restored? Compare routes and stores, then stop the job and repeat the command.";
    private const string TooOld = $"No node has run this job for more than an hour. {Advice}";

    /// <summary>Returns the job as it is afterwards, or null if a lock of its last node has not ended yet.</summary>
    /// <param name="onResume">Called before the job's work goes on.</param>
    /// <exception cref="MoveException">Consul did not answer. The job stays interrupted.</exception>
    public static async Task<JobRecord?> TakeUpAsync(JobLedger ledger, JobListing listing, OperationCall call, Action onResume, TimeProvider time)
    {
        var job = listing.Job;
        await using var handle = await ledger.TakeAsync(listing, call.Stop);
        if (handle is null)
        {
            return null;
        }

        async Task<JobRecord?> EndAsync(string state, string reason) =>
            await handle.WriteAsync(call.SetAside.Complete(job) with { State = state, Last = reason }, call.Stop) ? handle.Job : null;

        if (RequestOf(job) is not { } request)
        {
            return await EndAsync(JobStates.NeedsOperator, $"{call.Cluster.Settings.Own.Node} cannot run this job. Was it recorded by a newer version, or by hand?");
        }

        var own = call with { Unattended = RightsOf(request) };
        var isOld = time.GetUtcNow() - job.Seen > GreatestAge;
        async Task<JobRecord?> GoOnAsync(Request next)
        {
            onResume();
            await handle.WriteAsync(job with { Node = call.Cluster.Settings.Own.Node, Seen = time.GetUtcNow() }, call.Stop);
            await new JobRunner(handle, own, time).RunAsync(running => OperationTable.For(request).RunAsync(running, next));
            return handle.Job;
        }

        if (request is MoveUserRequest { Discard: true })
        {
            return await EndAsync(JobStates.Stopped, $"{job.Node} has died or stopped. If the record is still there, repeat the command.");
        }

        // The account may have been opened again, or another store may serve the user by now.
        if (request is EraseUserRequest or Locating.ServeUserRequest)
        {
            return await EndAsync(JobStates.Stopped, $"{job.Node} has died or stopped. See 'mailproxy locate USER', and repeat the command if it is needed.");
        }

        if (request is OldCopyRequest)
        {
            if (await handle.FindStopperAsync(call.Stop) is { } stopper)
            {
                return await EndAsync(JobStates.Stopped, $"Stopped by {stopper}.");
            }

            return isOld ? await EndAsync(JobStates.NeedsOperator, TooOld) : await GoOnAsync(request);
        }

        JobRemains remains;
        try
        {
            await using var context = call.Cluster.OpenMoves(job.Driver());
            await context.StartAsync(call.Stop);
            remains = await JobRemains.ReadAsync(context, job, call.Stop);
            if (remains.IsDriven)
            {
                return null;
            }

            if (remains is { Plan: null, Moves.Count: 0 } && !(request is BulkRequest && job.Progress is null))
            {
                return await EndAsync(
                    JobStates.Stopped,
                    $"{job.Node} has died or stopped, and no work of this job is left in Consul: it was finished, never began, or was continued by a command.");
            }

            if (await remains.CompareMovesAsync(own.Unattended, call.Stop) is { } fault)
            {
                return await EndAsync(JobStates.NeedsOperator, $"{fault} {Advice}");
            }

            if ((isOld ? TooOld : await DoubtAsync(context, remains, request, call.Stop)) is { } doubt)
            {
                // The moves agree with both their stores, so their users need not wait for the operator.
                return await EndAsync(JobStates.NeedsOperator, doubt + await SettleAsync(job, call));
            }
        }
        catch (MoveException exception)
        {
            return await EndAsync(isOld ? JobStates.NeedsOperator : JobStates.Running, exception.Message + await SettleAsync(job, call, onlyHeld: true));
        }

        var again = request is MoveUserRequest one
            ? Again(one, one.User, one.Abort) : (Request)((BulkRequest)request with { Resume = remains.Plan is not null });
        return await GoOnAsync(again);
    }

    /// <summary>
    /// Undoes the moves that the job has left half done, or finishes them if it is too late, so that nobody stays on hold. Each is first compared with its
    /// stores. Returns a line for each move that is still there, each after a line break.
    /// </summary>
    public static async Task<string> SettleAsync(JobRecord job, OperationCall call, bool onlyHeld = false)
    {
        var request = RequestOf(job);
        if (request is MoveUserRequest { Discard: true })
        {
            // A refusal to discard a record must not undo its move instead.
            return "";
        }

        var own = call with { Operator = job.Driver(), Unattended = RightsOf(request), Report = _ => { } };
        await using var context = call.Cluster.OpenMoves(job.Driver(), own.Unattended);
        context.SetAside.Note = call.SetAside.Add;
        foreach (var move in (await JobRemains.ReadAsync(context, job, call.Stop)).Moves.Where(move => !onlyHeld || MoveMachine.IsHeld(move.Step)))
        {
            await MoveOperations.MoveOneOfManyAsync(own, context, Again(request as MoveUserRequest, move.User, MoveMachine.MayUndo(move.Step)));
        }

        return string.Concat((await JobRemains.ReadAsync(context, job, call.Stop)).Moves.Select(
            move => $"\nThe move of {move.User} is half done{(MoveMachine.IsHeld(move.Step) ? ", and logins wait" : "")}. {MoveReport.HowToContinue(move)}"));
    }

    private static Request? RequestOf(JobRecord job) =>
        OperationTable.All.FirstOrDefault(known => known.Command == job.Command && known.IsJob)?.Bind(job.Parameters);

    // With --resume, the move itself says whether it purges.
    private static JobRights RightsOf(Request? request) =>
        new(request is BulkRequest { Purge: true } or MoveUserRequest { Purge: true } or MoveUserRequest { Store: null });

    private static MoveUserRequest Again(MoveUserRequest? first, string user, bool undoes) =>
        (first ?? new() { User = user }) with { User = user, Store = null, Server = null, Purge = false, Abort = undoes, Resume = !undoes };

    private static async Task<string?> DoubtAsync(MoveContext context, JobRemains remains, Request request, CancellationToken stop) =>
        request is not BulkRequest ? null
        : await remains.CompareRoutesAsync(stop) is { } fault ? $"{fault} {Advice}"
        : remains.Plan?.From is { } from && context.NodeOf(from)?.State == StoreState.Online ? $"{from} is online, not draining. {Advice}"
        : null;
}
