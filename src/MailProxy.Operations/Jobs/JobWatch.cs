using MailProxy.Moves.Jobs;

namespace MailProxy.Operations.Jobs;

/// <summary>Looks for interrupted jobs, and takes them up. It runs in each node that has an operator's token.</summary>
/// <param name="open">Returns the cluster as this node sees it now.</param>
internal sealed class JobWatch(Func<ClusterView> open, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(3);

    // A job that cannot go on, for example because a store is down, is tried again after this time.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, Task> _taken = [];

    // The last warning, so that it is not repeated at each look.
    private string? _warning;

    /// <param name="stop">Cancel this to finish the moves that have begun, and leave the rest of the job to another node.</param>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await LookAsync(stop);
            }
            catch (Exception exception)
            {
                Warn(stop.IsCancellationRequested ? null : exception.Message);
            }

            await Task.Delay(LookEvery, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(_taken.Values);
    }

    private async Task LookAsync(CancellationToken stop)
    {
        await using var cluster = open();
        if (cluster.Settings is not { HasOperatorToken: true, Routing.Mode: RoutingMode.Consul } settings || !cluster.IsReady)
        {
            return;
        }

        using var ledger = new JobLedger(settings.Consul, time);
        using var asProxy = new JobLedger(settings.OwnConsul, time);
        foreach (var ended in _taken.Where(job => job.Value.IsCompleted).ToList())
        {
            _taken.Remove(ended.Key);
        }

        var interrupted = (await ledger.ListAsync(stop)).Where(listing => listing.IsInterrupted && !_taken.ContainsKey(listing.Job.Id)).ToList();

        // Whoever has broken into a proxy could otherwise have users moved, and their old copies deleted. A token that cannot even read proves nothing.
        if (interrupted.Count > 0 && (await asProxy.MayWriteAsync(stop) || await asProxy.FindAsync(interrupted[0].Job.Id, stop) is null))
        {
            Warn($"the token in Consul:TokenFile must have a proxy's policy. Turn on Consul's ACLs, and give only operators the rule {ledger.Rule}");
            return;
        }

        Warn(null);
        foreach (var listing in interrupted)
        {
            _taken[listing.Job.Id] = Task.Run(() => TakeUpAsync(listing, stop), CancellationToken.None);
        }
    }

    private async Task TakeUpAsync(JobListing listing, CancellationToken stop)
    {
        var id = listing.Job.Id;
        try
        {
            await using var cluster = open();
            using var ledger = new JobLedger(cluster.Settings.Consul, time);
            var call = new OperationCall { Operator = listing.Job.Operator, Cluster = cluster, Report = _ => { }, Notes = TextWriter.Null, Stop = stop };
            void Resumed() => logger.LogInformation(
                "Audit: job {Job} of {Operator} is taken up from {Node}: '{Command}'", id, call.Operator, listing.Job.Node, JobAnswer.Of(listing).Command);
            if (await JobRecovery.TakeUpAsync(ledger, listing, call, Resumed, time) is not { } job)
            {
                return;
            }

            logger.Log(job.State == JobStates.Done ? LogLevel.Information : LogLevel.Warning, "Job {Job} is {State}: {Last}", id, job.State, job.Last);
        }
        catch (Exception exception)
        {
            Warn(stop.IsCancellationRequested ? null : $"job {id}: {exception.Message}");
        }

        await Task.Delay(RetryAfter, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Warn(string? problem)
    {
        if (problem is not null && problem != _warning)
        {
            logger.LogWarning("Interrupted jobs are not taken up: {Problem}", problem);
        }

        _warning = problem;
    }
}
