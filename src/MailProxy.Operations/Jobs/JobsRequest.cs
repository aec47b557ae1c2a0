using MailProxy.Moves.Jobs;

namespace MailProxy.Operations.Jobs;

public sealed record JobsRequest : Request<JobsAnswer>;

public sealed record JobsAnswer(IReadOnlyList<JobAnswer> Jobs) : Answer
{
    internal override string ToText()
    {
        var table = new TextTable("JOB", "STARTED", "OPERATOR", "NODE", "STATE", "COMMAND", "LAST");
        foreach (var job in Jobs)
        {
            table.Add(
                job.Id, job.Started.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture), job.Operator, job.Node, job.State, job.Command,
                job.Last.Split('\n')[0]);
        }

        return Jobs.Count == 0 ? "There are no jobs." : table.ToString();
    }
}

/// <param name="State">running, interrupted (no node runs it now), needs-operator, done, failed or stopped.</param>
/// <param name="Last">The job's latest report, or the reason for its state.</param>
public sealed record JobAnswer(string Id, string Command, string State, string Operator, string Node, DateTimeOffset Started, string Last) : Answer
{
    internal const string Interrupted = "interrupted";

    /// <summary>True unless the job is done, has failed, or was stopped.</summary>
    public bool IsOpen => State is JobStates.Running or Interrupted or JobStates.NeedsOperator;

    internal static JobAnswer Of(JobListing listing)
    {
        var job = listing.Job;
        var line = OperationTable.All.FirstOrDefault(known => known.Command == job.Command) is { } operation && operation.Bind(job.Parameters) is { } request
            ? operation.WordsOf(request) : job.Command;
        return new(job.Id, line, listing.IsInterrupted ? Interrupted : job.State, job.Operator, job.Node, job.Started, job.Last);
    }

    internal override string ToText() => string.Join('\n', $"Job {Id} at {Node}: {State}. {Last}".Split('\n').Select(ControlCharacters.Escape)).TrimEnd();
}

public sealed record FollowJobRequest : Request<Ended>
{
    [Argument("JOB", "The job's id, from mailproxy jobs.")]
    public required string Job { get; init; }
}

public sealed record StopJobRequest : Request<JobAnswer>
{
    [Argument("JOB", "The job's id, from mailproxy jobs.")]
    public required string Job { get; init; }
}
