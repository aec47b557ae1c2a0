using MailProxy.MoveApi;
using MailProxy.Moves.Jobs;
using MailProxy.Moves.OldCopies;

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

    /// <summary>The files in which the job has set mail aside, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }

    /// <summary>The request that does the rest of a job that has moved many users and has not succeeded. Otherwise null.</summary>
    internal Request? Rest { get; init; }

    internal static JobAnswer Of(JobListing listing)
    {
        var job = listing.Job;
        var operation = OperationTable.All.FirstOrDefault(known => known.Command == job.Command);
        var request = operation?.Bind(job.Parameters);
        var line = request is null ? job.Command : operation!.WordsOf(request);
        var hasRest = job.State is JobStates.Failed or JobStates.Stopped && operation?.Interruption == Interruption.FinishesMoves;
        return new(job.Id, line, listing.IsInterrupted ? Interrupted : job.State, job.Operator, job.Node, job.Started, job.Last)
        {
            Rest = hasRest ? request : null,
            Progress = job.Progress,
            SetAsideFiles = job.SetAsideFiles,
        };
    }

    internal override string ToText()
    {
        // Whoever follows a job gets its files once, at the end.
        var files = State == JobStates.Running ? [] : SetAsideFiles ?? [];
        var lines = $"Job {Id} at {Node}: {State}. {Last}".Split('\n').Concat(files.Select(LocalSetAside.Describe));
        return string.Join('\n', lines.Select(ControlCharacters.Escape)).TrimEnd();
    }
}
