using MailProxy.Moves.Jobs;
using MailProxy.Operations.Jobs;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Finds the jobs that stand still or have failed.</summary>
internal static class JobFindings
{
    // The move of a large mailbox takes minutes, and a drain reports it only at its end.
    private static readonly TimeSpan JobPatience = TimeSpan.FromMinutes(15);

    // Another node takes up the job of a dead one within this time.
    private static readonly TimeSpan TakeUpPatience = TimeSpan.FromMinutes(2);

    // Whoever begins a job still sees what ends it in this time, such as a misspelt store.
    private static readonly TimeSpan Refusal = TimeSpan.FromSeconds(5);

    // A job that fails on Friday night is still a problem on Monday.
    private static readonly TimeSpan FailureLasts = TimeSpan.FromDays(3);

    public static IEnumerable<Finding> Of(IReadOnlyList<JobListing> jobs, DateTimeOffset now) => Stuck(jobs, now).Concat(Failed(jobs, now));

    private static IEnumerable<Finding> Stuck(IReadOnlyList<JobListing> jobs, DateTimeOffset now) =>
        from listing in jobs
        let job = listing.Job
        let since = listing.IsDriven ? job.Advanced ?? job.Seen : job.Seen
        where job.State == JobStates.NeedsOperator || (job.State == JobStates.Running && now - since > (listing.IsDriven ? JobPatience : TakeUpPatience))
        select JobStuck.At(job.Id, $"'{job.Command}' is {(listing.IsInterrupted ? "run by no node" : job.State)}. {job.Last.Split('\n')[0]}", since);

    // A later job with the same aim takes the place of a failed one. What a search finds is a problem of its own.
    private static IEnumerable<Finding> Failed(IReadOnlyList<JobListing> jobs, DateTimeOffset now) =>
        from listing in jobs.OrderByDescending(listing => listing.Job.Started).DistinctBy(listing => AimOf(listing.Job))
        let job = listing.Job
        where job.State == JobStates.Failed && now - job.Seen < FailureLasts && job.Command != "locate"
        where job.Progress is not null || job.Seen - job.Started > Refusal
        select JobFailed.At(job.Id, $"'{JobAnswer.Of(listing).Command}': {job.Last.Split('\n')[0]}", job.Seen);

    // The command with its first argument, such as the store of a drain.
    private static (string Command, string? Subject) AimOf(JobRecord job)
    {
        var operation = OperationTable.All.FirstOrDefault(known => known.Command == job.Command);
        return (job.Command, operation?.Parameters is [{ Rules: ArgumentAttribute } first, ..] ? job.Parameters.GetValueOrDefault(first.Name) : null);
    }
}
