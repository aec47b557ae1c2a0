using MailProxy.Moves.Locating;
using MailProxy.Operations.Moving;

namespace MailProxy.Operations.Locating;

/// <summary>Repeats <c>locate --all</c> on a node whose settings ask for that. It writes no pin.</summary>
/// <param name="open">Returns the cluster as this node sees it now, with a writer for notes.</param>
/// <param name="settings">Returns <c>Admin:LocateEvery</c> and <c>Admin:LocateRate</c>.</param>
internal sealed class SearchWatch(Func<TextWriter, ClusterView> open, Func<(TimeSpan Every, int Rate)> settings, ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMinutes(1);

    // A search whose result Consul does not take must not begin again at once.
    private DateTimeOffset? _ended;
    private Rewind? _answered;

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(LookEvery, time, stop);
                await SearchIfDueAsync(stop);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                logger.LogWarning("The search for the users' mail has failed: {Problem}", exception.Message);
            }
        }
    }

    public async Task SearchIfDueAsync(CancellationToken stop)
    {
        var (every, rate) = settings();
        if (every == TimeSpan.Zero)
        {
            return;
        }

        await using var notes = new StringWriter(CultureInfo.InvariantCulture);
        await using var cluster = open(notes);
        var last = await LastSearch.ReadAsync(cluster, stop);
        var isRecent = time.GetUtcNow() - new[] { last.Result?.Ended, _ended }.Max() < every;
        if (isRecent && (last.Unanswered is null || last.Unanswered == _answered))
        {
            return;
        }

        MoveAnswer? result = null;
        var call = new OperationCall
        {
            Operator = cluster.Settings.Own.Node,
            Cluster = cluster,
            Report = report => result = report as MoveAnswer,
            Notes = notes,
            Stop = stop,
        };
        await LocateOperations.LocateAsync(call, new() { All = true, Rate = rate });
        stop.ThrowIfCancellationRequested();
        if (result is not { Value: SearchEnd })
        {
            throw new OperationException(result?.Text ?? "It has told no result.");
        }

        (_ended, _answered) = (time.GetUtcNow(), last.Unanswered);
        logger.LogInformation("The search for the users' mail has ended: {Result}", $"{result.Text} {notes}".ReplaceLineEndings(" ").Trim());
    }
}
