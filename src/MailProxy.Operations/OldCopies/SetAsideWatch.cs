using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary>Deletes old set-aside files on a node whose settings ask for that. Doubtful files stay.</summary>
/// <param name="open">Returns the cluster as this node sees it now, with a writer for notes.</param>
/// <param name="keep">Returns <c>Admin:SetAsideKeep</c>.</param>
internal sealed class SetAsideWatch(Func<TextWriter, ClusterView> open, Func<TimeSpan> keep, ILogger logger, TimeProvider time)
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
                Warn(exception.Message);
            }

            await Task.Delay(LookEvery, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async Task TidyAsync(CancellationToken stop)
    {
        await using var notes = new StringWriter(CultureInfo.InvariantCulture);
        await using var cluster = open(notes);

        // Most proxies never set mail aside, and need not load the code for moves.
        var age = keep();
        var hasWork = age > TimeSpan.Zero || cluster.Settings.HasSetAsideFolder();
        if (cluster.Settings.Routing.Mode != RoutingMode.Consul || !hasWork)
        {
            return;
        }

        await using var context = cluster.OpenMoves(cluster.Settings.Own.Node);
        if (age > TimeSpan.Zero)
        {
            await DeleteOldAsync(cluster, context, age, stop);
        }

        await context.SetAside.ForgetGoneAsync(stop);
        foreach (var note in notes.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            logger.LogInformation("Set-aside mail: {Note}", note);
        }
    }

    // Each proxy has the rights for this: the stores trust its certificate, and only doubtful files have a key in Consul.
    private async Task DeleteOldAsync(ClusterView cluster, MoveContext context, TimeSpan age, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var search = await SetAsideSearch.RunAsync(context, context.Router.Stores, stop);
        var deletion = new SetAsideDeletion(context, new(cluster.Settings.Consul, time), force: false, isDryRun: false);
        var problems = search.NotAsked.ToList();
        foreach (var found in search.Files.Where(found => found.IsOlderThan(age, time.GetUtcNow())))
        {
            var kept = await deletion.TryAsync(found, stop);
            if (kept is null)
            {
                logger.LogInformation("Admin:SetAsideKeep has deleted {File} on {Machine}", found.File.Path, found.File.Machine);
            }
            else if (kept.Reason == KeptReasons.Failed)
            {
                problems.Add(kept.Text);
            }
        }

        foreach (var problem in problems.Distinct())
        {
            Warn(problem);
        }
    }

    private void Warn(string problem) => logger.LogWarning("Old set-aside files were not deleted: {Problem}", problem);
}
