using MailProxy.Moves.Jobs;
using MailProxy.Operations.Moving;

namespace MailProxy.Operations.Jobs;

/// <summary>Reports a job from its record as its own command would, for a client that has repeated the command or has lost the job's node.</summary>
internal static class JobFollower
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    // A node takes an interrupted job up within a minute, if any may.
    private static readonly TimeSpan TakeUpTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Returns null if the job is interrupted, and no node takes it up.</summary>
    /// <param name="hangUp">Cancelled when the client has disconnected.</param>
    public static async Task<Ended?> FollowAsync(JobLedger ledger, string id, OperationCall call, CancellationToken hangUp)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, hangUp);
        try
        {
            return await WatchAsync(ledger, id, call, either.Token);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            await HandOverAsync(id, call);
            return new(IsDone: false);
        }
    }

    /// <summary>Tells the client that this node no longer reports a job that goes on.</summary>
    public static Task HandOverAsync(string id, OperationCall call)
    {
        call.Client?.HandOver();
        var advice = call.Client is null ? $" To see its end, ask another node: mailproxy jobs follow {id}" : "";
        return call.Notes.WriteLineAsync($"Job {id} goes on without {call.Cluster.Settings.Own.Node}.{advice}");
    }

    private static async Task<Ended?> WatchAsync(JobLedger ledger, string id, OperationCall call, CancellationToken stop)
    {
        var time = call.Cluster.Time;
        var lastDriven = time.GetTimestamp();
        BulkMoveProgress? told = null;
        while (time.GetElapsedTime(lastDriven) < TakeUpTimeout)
        {
            var listing = await ledger.FindAsync(id, stop) ?? throw new OperationException($"The record of job {id} is gone. To list all: mailproxy jobs");
            var job = listing.Job;
            if (job.State != JobStates.Running)
            {
                call.Report(ResultOf(listing));
                return new(job.State == JobStates.Done) { IsStopped = job.State == JobStates.Stopped };
            }

            if (job.Progress is { } progress && progress != told)
            {
                told = progress;
                call.Report(new MoveAnswer(progress, $"{progress.Moved} users are moved, {progress.Left} are left, {progress.Failed} have failed."));
            }

            lastDriven = listing.IsDriven ? time.GetTimestamp() : lastDriven;
            await Task.Delay(LookEvery, time, stop);
        }

        return null;
    }

    private static Answer ResultOf(JobListing listing) => listing.Job switch
    {
        { State: JobStates.Done or JobStates.Failed, Result: { } result } => new RecordedAnswer(result, listing.Job.Last),
        { State: JobStates.Done } => JobAnswer.Of(listing),
        _ => new MoveAnswer(new MoveProblem(Done: false, listing.Job.Last), JobAnswer.Of(listing).ToText()),
    };

    private sealed record RecordedAnswer(JsonElement Value, string Text) : Answer<JsonElement>(Value)
    {
        internal override string ToText() => Text;
    }
}

/// <summary>A client that asks other nodes about its job when it loses this one.</summary>
/// <param name="TellJobAsync">Gets the job's id.</param>
/// <param name="HandOver">Called if the job goes on, and this node no longer reports it.</param>
internal sealed record JobClient(Func<string, Task> TellJobAsync, Action HandOver);
