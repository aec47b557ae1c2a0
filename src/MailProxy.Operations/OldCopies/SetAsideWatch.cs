using Microsoft.Extensions.Logging;

namespace MailProxy.Operations.OldCopies;

/// <summary>Deletes the set-aside files on a node's machine whose time has ended.</summary>
/// <param name="open">Returns the cluster as this node sees it now, with a writer for notes.</param>
internal sealed class SetAsideWatch(Func<TextWriter, ClusterView> open, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromHours(1);

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await TidyAsync(stop);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                logger.LogWarning("Set-aside files whose time has ended were not deleted: {Problem}", exception.Message);
            }

            await Task.Delay(LookEvery, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task TidyAsync(CancellationToken stop)
    {
        await using var notes = new StringWriter(CultureInfo.InvariantCulture);
        await using var cluster = open(notes);

        // Most proxies never set mail aside, and need not load the code for moves.
        if (cluster.Settings.Routing.Mode != RoutingMode.Consul || !cluster.Settings.HasSetAsideFolder())
        {
            return;
        }

        await using var context = cluster.OpenMoves(cluster.Settings.Own.Node);
        await context.SetAside.ForgetGoneAsync(stop);
        foreach (var note in notes.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            logger.LogInformation("Set-aside mail: {Note}", note);
        }
    }
}
