using System.Security.Cryptography;
using MailProxy.Moves.Jobs;
using MailProxy.Operations.Moving;

namespace MailProxy.Operations.Jobs;

/// <summary>Runs an operation that moves users as a job: keeps its record in Consul up to date, and stops it when an operator asks.</summary>
/// <param name="call">Its <c>Stop</c> is cancelled when the node stops. The record then stays as it is, so that another node takes the job up.</param>
internal sealed class JobRunner(JobHandle handle, OperationCall call, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    // The record is written at least this often, so that its age tells for how long no node has run the job.
    private static readonly TimeSpan WriteEvery = TimeSpan.FromMinutes(1);

    // Consul takes values of up to 512 KiB, and the last report of a drain may name thousands of users.
    private const int MostCharacters = 4_000;

    private volatile string _last = handle.Job.Last;
    private volatile Answer? _lastReport;
    private volatile string? _stopper;
    private volatile BulkMoveProgress? _progress = handle.Job.Progress;
    private long _advanced = time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>
    /// Records a new job and runs it, or follows the same job if a node runs it. If the token may not record jobs, the operation runs only as long
    /// as its client is there.
    /// </summary>
    /// <param name="hangUp">Cancelled when the client has disconnected.</param>
    public static async Task<Answer> BeginAsync(Operation operation, Request request, OperationCall call, TimeProvider time, CancellationToken hangUp)
    {
        var settings = call.Cluster.Settings;
        using var ledger = settings.Routing.Mode == RoutingMode.Consul ? new JobLedger(settings.Consul, time) : null;
        if (ledger is null || !await ledger.MayWriteAsync(call.Stop))
        {
            await call.Notes.WriteAsync(ledger is null ? ""
                : $"This is no job, and stops when you leave: the token in Admin:ConsulTokenFile of {settings.Own.Node} is missing, or lacks {ledger.Rule}.\n");
            using var either = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, hangUp);
            return await operation.RunAsync(call with { Stop = either.Token }, request);
        }

        var parameters = operation.TextsOf(request);
        if ((await ledger.ListAsync(call.Stop)).FirstOrDefault(other => IsSame(other, operation, parameters)) is { Job: var running })
        {
            await call.Notes.WriteLineAsync($"This is job {running.Id}, which {running.Operator} has begun already. To stop it: mailproxy jobs stop {running.Id}");
            await TellClientAsync(call, running.Id);
            if (await JobFollower.FollowAsync(ledger, running.Id, call, hangUp) is { } ended)
            {
                return ended;
            }
        }

        var (id, now) = (RandomNumberGenerator.GetHexString(8, lowercase: true), time.GetUtcNow());
        var job = new JobRecord(id, operation.Command, parameters, call.Operator, now, JobStates.Running, settings.Own.Node, now, "");
        await using var handle = await ledger.BeginAsync(job, call.Stop);
        await call.Notes.WriteLineAsync($"This is job {id}, which goes on if you leave. To stop it: mailproxy jobs stop {id}");
        await TellClientAsync(call, id);
        return await new JobRunner(handle, call, time).RunAsync(own => operation.RunAsync(own, request));
    }

    /// <summary>Does the job's work, and records how it has ended.</summary>
    public async Task<Answer> RunAsync(Func<OperationCall, Task<Answer>> work)
    {
        using var finish = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, handle.Lost);
        using var ended = new CancellationTokenSource();
        var own = call with { Operator = handle.Job.Driver(), Report = Report };
        var watching = WatchAsync(finish, ended.Token);
        Answer answer;
        try
        {
            answer = await work(own with { Stop = finish.Token });
        }
        catch (Exception exception) when (exception is OperationException or MoveException)
        {
            Report(new MoveAnswer(new MoveProblem(Done: false, exception.Message), exception.Message));
            answer = new Ended(IsDone: false);
        }
        finally
        {
            await ended.CancelAsync();
            await watching;
        }

        var isLeft = _stopper is null && finish.IsCancellationRequested;
        await TryEndAsync(answer.ExitCode == 0 ? JobStates.Done : isLeft ? JobStates.Running : _stopper is null ? JobStates.Failed : JobStates.Stopped);
        if (isLeft && answer.ExitCode != 0)
        {
            await JobFollower.HandOverAsync(handle.Job.Id, call);
        }

        return answer is Ended { IsDone: false } unfinished ? unfinished with { IsStopped = _stopper is not null } : answer;
    }

    private static async Task TellClientAsync(OperationCall call, string id)
    {
        if (call.Client is { } client)
        {
            await client.TellJobAsync(id);
        }
    }

    private static bool IsSame(JobListing other, Operation operation, IReadOnlyDictionary<string, string> parameters) =>
        other is { IsDriven: true, Job.State: JobStates.Running } && other.Job.Command == operation.Command
        && other.Job.Parameters.Count == parameters.Count && !other.Job.Parameters.Except(parameters).Any();

    private void Report(Answer report)
    {
        _lastReport = report;
        var progress = (report as MoveAnswer)?.Value as BulkMoveProgress;
        var isNews = progress is null ? report.ToText()?.Trim() != _last : (progress.Left, progress.Octets) != (_progress?.Left, _progress?.Octets);
        (_progress, _advanced) = (progress ?? _progress, isNews ? time.GetUtcNow().ToUnixTimeSeconds() : _advanced);
        _last = report.ToText()?.Trim() is { Length: > 0 } text ? text[..Math.Min(text.Length, MostCharacters)] : _last;

        // Such a client gets the job's real end from another node, and must not be told to resume it.
        var isHandedOver = call.Client is not null && call.Stop.IsCancellationRequested && _stopper is null;
        if (!(isHandedOver && report is MoveAnswer { Value: MoveProblem or BulkMoveEnd { Done: false } }))
        {
            call.Report(report);
        }
    }

    private JsonElement? ResultOf(string state)
    {
        if (state is not (JobStates.Done or JobStates.Failed) || _lastReport is not MoveAnswer { Value: not MoveProblem and var line })
        {
            return null;
        }

        var result = JsonSerializer.SerializeToElement<object>(line, OperationJson.SparseLine);
        return result.GetRawText().Length <= 4 * MostCharacters ? result : null;
    }

    private async Task WatchAsync(CancellationTokenSource finish, CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            try
            {
                _stopper ??= await handle.FindStopperAsync(ended);
                var hasNewFiles = call.SetAside.Complete(handle.Job) != handle.Job;
                var isDue = hasNewFiles || _last != handle.Job.Last || time.GetUtcNow() - handle.Job.Seen >= WriteEvery;
                if ((isDue && !await WriteAsync(JobStates.Running, ended)) || _stopper is not null)
                {
                    await finish.CancelAsync();
                }
            }
            catch (Exception exception) when (exception is MoveException or OperationCanceledException)
            {
                // The job ends by itself if Consul stays away, because it then loses its lock.
            }

            await Task.Delay(LookEvery, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A job that has failed with moves half done stays open, so that a node tries again.
    private async Task TryEndAsync(string state)
    {
        try
        {
            var left = state is JobStates.Failed or JobStates.Stopped ? await JobRecovery.SettleAsync(handle.Job, call with { Stop = handle.Lost }) : "";

            // What an interrupted move has said about resuming it no longer holds.
            _last = state == JobStates.Stopped && left.Length == 0 && handle.Job.Command == "user move" ? "The move was finished or undone." : _last;
            _last += left[..Math.Min(left.Length, MostCharacters)];
            await WriteAsync(left.Length > 0 && state == JobStates.Failed ? JobStates.Running : state, CancellationToken.None);
        }
        catch (Exception exception) when (exception is MoveException or OperationCanceledException)
        {
            await call.Notes.WriteLineAsync($"The end of job {handle.Job.Id} was not recorded: {exception.Message}");
        }
    }

    private Task<bool> WriteAsync(string state, CancellationToken stop) => handle.WriteAsync(
        call.SetAside.Complete(handle.Job) with
        {
            State = state,
            Node = call.Cluster.Settings.Own.Node,
            Seen = time.GetUtcNow(),
            Advanced = DateTimeOffset.FromUnixTimeSeconds(_advanced),
            Progress = _progress,
            Result = ResultOf(state),
            Last = state == JobStates.Stopped ? $"Stopped by {_stopper}. {_last}" : _last,
        },
        stop);
}
