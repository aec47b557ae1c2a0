using MailProxy.Moves.Jobs;

namespace MailProxy.Operations.Jobs;

/// <summary>The commands <c>jobs</c>, <c>jobs follow</c> and <c>jobs stop</c>. See docs/admin-api.md.</summary>
internal static class JobOperations
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    public static async Task<JobsAnswer> ListAsync(OperationCall call, JobsRequest request)
    {
        using var ledger = Open(call);
        return AnswerOf(await ledger.ListAsync(call.Stop));
    }

    /// <summary>A job has no rest if a later job has done the same for the same domain or store.</summary>
    internal static JobsAnswer AnswerOf(IReadOnlyList<JobListing> listings)
    {
        var latest = listings.GroupBy(listing => SubjectOf(listing.Job)).Select(same => same.MaxBy(listing => listing.Job.Started)!.Job.Id).ToHashSet();
        return new([.. listings.Select(JobAnswer.Of).Select(job => latest.Contains(job.Id) ? job : job with { Rest = null })]);

        static (string, string?) SubjectOf(JobRecord job) => (job.Command, job.Parameters.GetValueOrDefault("domain") ?? job.Parameters.GetValueOrDefault("store"));
    }

    public static async Task<Ended> FollowAsync(OperationCall call, FollowJobRequest request)
    {
        using var ledger = Open(call);
        if (request.IsAsCommand)
        {
            return await JobFollower.FollowAsync(ledger, request.Job, call, CancellationToken.None)
                ?? throw new OperationException($"No node takes job {request.Job} up. Stop it, and repeat the command: mailproxy jobs stop {request.Job}");
        }

        for (JobAnswer? told = null; ; await Task.Delay(LookEvery, call.Cluster.Time, call.Stop))
        {
            var job = JobAnswer.Of(await FindAsync(ledger, request.Job, call.Stop));
            if (job.ToText() != told?.ToText() || job.Progress != told.Progress)
            {
                call.Report(told = job);
            }

            if (job.State is not (JobStates.Running or JobAnswer.Interrupted))
            {
                return new(job.State == JobStates.Done);
            }
        }
    }

    public static async Task<JobAnswer> StopAsync(OperationCall call, StopJobRequest request)
    {
        using var ledger = Open(call);
        for (var isAsked = false; ; isAsked = true)
        {
            var listing = await FindAsync(ledger, request.Job, call.Stop);
            if (!JobAnswer.Of(listing).IsOpen)
            {
                await using var context = call.Cluster.OpenMoves(call.Operator);
                if ((await JobRemains.ReadAsync(context, listing.Job, call.Stop)).Moves.Count > 0)
                {
                    throw new OperationException(JobAnswer.Of(listing).ToText());
                }

                return JobAnswer.Of(listing.Job.State == JobStates.Failed && !isAsked ? await DismissAsync(call, ledger, listing) : listing);
            }

            if (!isAsked)
            {
                await ledger.AskToStopAsync(request.Job, call.Operator, call.Stop);
                await call.Notes.WriteAsync("Waiting until the moves that have begun are finished or undone.\n");
            }

            await using var handle = listing.IsDriven ? null : await ledger.TakeAsync(listing, call.Stop);
            if (handle is not null)
            {
                await CloseAsync(call, handle);
            }

            await Task.Delay(LookEvery, call.Cluster.Time, call.Stop);
        }
    }

    // A failed job is a problem in the status, until an operator has seen it.
    private static async Task<JobListing> DismissAsync(OperationCall call, JobLedger ledger, JobListing listing)
    {
        var job = listing.Job with { State = JobStates.Stopped, Last = $"It had failed, and was given up by {call.Operator}. {listing.Job.Last}" };
        await using var handle = await ledger.TakeAsync(listing, call.Stop);
        if (handle is null || !await handle.WriteAsync(job, call.Stop))
        {
            throw new OperationException($"The record of job {job.Id} has just changed. Repeat the command.");
        }

        return listing with { Job = job };
    }

    private static async Task CloseAsync(OperationCall call, JobHandle handle)
    {
        var last = $"Stopped by {call.Operator}.{await JobRecovery.SettleAsync(handle.Job, call)}";
        await handle.WriteAsync(call.SetAside.Complete(handle.Job) with { State = JobStates.Stopped, Last = last }, call.Stop);
    }

    private static JobLedger Open(OperationCall call) => call.Cluster.Settings.Routing.Mode == RoutingMode.Consul
        ? new(call.Cluster.Settings.Consul, call.Cluster.Time)
        : throw new OperationException($"{call.Cluster.File.Path}: Routing:Mode is static, so there are no jobs. Jobs need Consul.");

    private static async Task<JobListing> FindAsync(JobLedger ledger, string id, CancellationToken stop) =>
        await ledger.FindAsync(id, stop) ?? throw new OperationException($"There is no job '{id}'. To list all: mailproxy jobs");
}
