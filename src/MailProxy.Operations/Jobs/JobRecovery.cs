using MailProxy.Moves.Jobs;
using MailProxy.Operations.Moving;

namespace MailProxy.Operations.Jobs;

/// <summary>Takes up a job whose node has died or stopped. Nothing is changed before the job's records have been compared with the stores.</summary>
internal static class JobRecovery
{
    // A record that no node has written for so long is from a restored Consul, or the operator has had time for other plans.
    private static readonly TimeSpan GreatestAge = TimeSpan.FromHours(1);

    private const string Advice = "Was Consul restored? Compare routes and stores, then repeat the command or stop the job.";

    /// <summary>Returns the job as it is afterwards, or null if it cannot be taken up yet.</summary>
    /// <param name="onResume">Called before the job's work goes on.</param>
    /// <exception cref="MoveException">Consul, the directory or a store did not answer. The job stays interrupted.</exception>
    public static async Task<JobRecord?> TakeUpAsync(JobLedger ledger, JobListing listing, OperationCall call, Action onResume, TimeProvider time)
    {
        var job = listing.Job;
        await using var handle = await ledger.TakeAsync(listing, call.Stop);
        if (handle is null)
        {
            return null;
        }

        async Task<JobRecord?> EndAsync(string state, string reason) =>
            await handle.WriteAsync(job with { State = state, Last = reason }, call.Stop) ? handle.Job : null;

        if (OperationTable.All.FirstOrDefault(known => known.Command == job.Command && known.IsJob) is not { } operation
            || operation.Bind(job.Parameters) is not { } request)
        {
            return await EndAsync(JobStates.NeedsOperator, $"{call.Cluster.Settings.Own.Node} cannot run this job. Was it recorded by a newer version, or by hand?");
        }

        var own = call with { Operator = job.Driver() };
        await using var context = own.Cluster.OpenMoves(own.Operator);
        await context.StartAsync(call.Stop);
        var remains = await JobRemains.ReadAsync(context, job, call.Stop);
        if (remains.IsDriven)
        {
            return null;
        }

        if (request is BulkRequest ? remains.Plan is null : remains.Moves.Count == 0)
        {
            return await EndAsync(
                JobStates.Stopped,
                $"{job.Node} has died or stopped, and no work of this job is left in Consul: it was finished, never began, or was continued by a command.");
        }

        // With --resume, the move itself says whether it purges.
        var mayPurge = request is BulkRequest { Purge: true } or MoveUserRequest { Purge: true } or MoveUserRequest { Store: null };
        if (await remains.CompareMovesAsync(mayPurge, call.Stop) is { } fault)
        {
            return await EndAsync(JobStates.NeedsOperator, $"{fault} {Advice}");
        }

        if (request is BulkRequest && await DoubtAsync(context, remains, job, time, call.Stop) is { } doubt)
        {
            // The moves agree with both their stores, so their users need not wait for the operator.
            await SettleAsync(job, request, own);
            return await EndAsync(JobStates.NeedsOperator, doubt);
        }

        onResume();
        await handle.WriteAsync(job with { Node = call.Cluster.Settings.Own.Node, Seen = time.GetUtcNow() }, call.Stop);
        var again = request is MoveUserRequest one ? Again(one, one.User, one.Abort) : (Request)((BulkRequest)request with { Resume = true });
        await new JobRunner(handle, call, time).RunAsync(request, running => operation.RunAsync(running, again));
        return handle.Job;
    }

    /// <summary>Undoes the moves that the job has left half done, or finishes them if it is too late, so that nobody stays on hold.</summary>
    public static async Task SettleAsync(JobRecord job, Request request, OperationCall call)
    {
        IReadOnlyList<MoveRecord> moves;
        await using (var context = call.Cluster.OpenMoves(call.Operator))
        {
            moves = (await JobRemains.ReadAsync(context, job, call.Stop)).Moves;
        }

        foreach (var move in moves)
        {
            await MoveOperations.MoveUserAsync(call, Again(request as MoveUserRequest, move.User, MoveMachine.MayUndo(move.Step)));
        }
    }

    private static MoveUserRequest Again(MoveUserRequest? first, string user, bool undoes) =>
        (first ?? new() { User = user }) with { User = user, Store = null, Server = null, Purge = false, Abort = undoes, Resume = !undoes };

    private static async Task<string?> DoubtAsync(MoveContext context, JobRemains remains, JobRecord job, TimeProvider time, CancellationToken stop) =>
        await remains.CompareRoutesAsync(stop) is { } fault ? $"{fault} {Advice}"
        : time.GetUtcNow() - job.Seen > GreatestAge ? $"No node has run this job for more than an hour. {Advice}"
        : remains.Plan?.From is { } from && context.NodeOf(from)?.State == StoreState.Online ? $"{from} is online, not draining. Repeat the command, or stop the job."
        : null;
}
