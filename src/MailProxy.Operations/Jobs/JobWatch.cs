using MailProxy.Moves.Jobs;
using Microsoft.Extensions.Logging;

namespace MailProxy.Operations.Jobs;

/// <summary>Looks for interrupted jobs, and takes them up one after the other. It runs in each node that has an operator's token.</summary>
/// <param name="open">Returns the cluster as this node sees it now.</param>
internal sealed class JobWatch(Func<ClusterView> open, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(3);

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
    }

    private async Task LookAsync(CancellationToken stop)
    {
        await using var cluster = open();
        if (cluster.Settings is not { HasOperatorToken: true, Routing.Mode: RoutingMode.Consul } settings)
        {
            return;
        }

        using var ledger = new JobLedger(settings.Consul, time);
        using var asProxy = new JobLedger(settings.OwnConsul, time);
        var interrupted = (await ledger.ListAsync(stop)).Where(listing => listing.IsInterrupted).ToList();
        if (interrupted.Count > 0 && await asProxy.MayWriteAsync(stop))
        {
            // Whoever has broken into a proxy could otherwise have users moved, and their old copies deleted.
            Warn($"a proxy's own Consul token can write jobs. Turn on Consul's ACLs, and give only operators the rule {ledger.Rule}");
            return;
        }

        string? problem = null;
        foreach (var listing in interrupted)
        {
            var id = listing.Job.Id;
            var call = new OperationCall { Operator = listing.Job.Operator, Cluster = cluster, Report = _ => { }, Notes = TextWriter.Null, Stop = stop };
            void Resumed() => logger.LogInformation(
                "Audit: job {Job} of {Operator} is taken up from {Node}: '{Command}'", id, call.Operator, listing.Job.Node, JobAnswer.Of(listing).Command);
            try
            {
                if (await JobRecovery.TakeUpAsync(ledger, listing, call, Resumed, time) is { } job)
                {
                    logger.Log(job.State == JobStates.Done ? LogLevel.Information : LogLevel.Warning, "Job {Job} is {State}: {Last}", id, job.State, job.Last);
                }
            }
            catch (MoveException exception)
            {
                problem = $"job {id}: {exception.Message}";
            }
        }

        Warn(problem);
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
