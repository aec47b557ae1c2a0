using MailProxy.Moves.Jobs;

namespace MailProxy.Operations.Jobs;

/// <param name="State">running, interrupted (no node runs it now), needs-operator, done, failed or stopped.</param>
/// <param name="Last">The job's latest report, or the reason for its state.</param>
public sealed record JobAnswer(string Id, string Command, string State, string Operator, string Node, DateTimeOffset Started, string Last) : Answer
{
    internal const string Interrupted = "interrupted";

    /// <summary>True unless the job is done, has failed, or was stopped.</summary>
    public bool IsOpen => State is JobStates.Running or Interrupted or JobStates.NeedsOperator;

    /// <summary>How many users are moved and left, and the time that is left. Null unless the job moves many users.</summary>
    public BulkMoveProgress? Progress { get; init; }

    internal static JobAnswer Of(JobListing listing)
    {
        var job = listing.Job;
        var line = OperationTable.All.FirstOrDefault(known => known.Command == job.Command) is { } operation && operation.Bind(job.Parameters) is { } request
            ? operation.WordsOf(request) : job.Command;
        return new(job.Id, line, listing.IsInterrupted ? Interrupted : job.State, job.Operator, job.Node, job.Started, job.Last) { Progress = job.Progress };
    }

    internal override string ToText() => string.Join('\n', $"Job {Id} at {Node}: {State}. {Last}".Split('\n').Select(ControlCharacters.Escape)).TrimEnd();
}
