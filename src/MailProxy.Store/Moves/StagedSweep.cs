namespace MailProxy.Store.Moves;

/// <summary>
/// Deletes abandoned copies of users' mail. A copy is left here if its move is undone while this store cannot be reached. Before deleting a copy, this class
/// asks the source store about the user. The copy is kept if the source store does not answer. It is also kept if the source store still blocks the user for
/// the move, because somebody might resume the move.
/// </summary>
/// <param name="options">Contains the time for which an interrupted copy is kept.</param>
/// <param name="isPulling">Returns true if this user's mail is being copied here.</param>
/// <param name="newClient">Makes an HTTP client for other stores.</param>
internal sealed class StagedSweep(
    StoreEngine engine, DeletingSteps deleting, MoveOptions options, Func<string, bool> isPulling, Func<HttpClient> newClient, ILogger logger)
{
    /// <summary>The time between two searches for old copies.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>Checks every old copy once. Returns how many copies were deleted.</summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var stale = engine.Moves.StaleStages(options.StagedKeep).Where(one => !isPulling(one.User)).ToList();
        if (stale.Count == 0)
        {
            return 0;
        }

        using var client = newClient();
        var dropped = 0;
        foreach (var (user, stage) in stale)
        {
            try
            {
                if (await MayDeleteAsync(client, user, stage, cancellationToken))
                {
                    var source = await StagedSource.ReadAsync(newClient, user, stage, cancellationToken);
                    await deleting.DropAsync(user, stage.Move, source, stage, cancellationToken);
                    MoveLog.Done(logger, stage.Move, user, "old staged copy deleted, because the move has ended");
                    dropped++;
                }
            }
            catch (PullFailedException exception)
            {
                MoveLog.StageKept(logger, stage.Move, user, stage.From, exception.Message);
            }
            catch (StoreFaultException exception)
            {
                // The move was resumed at this very moment, or mail could not be set aside, so the copy is kept.
                MoveLog.StageKept(logger, stage.Move, user, stage.From, exception.Message);
            }
        }

        return dropped;
    }

    private static async Task<bool> MayDeleteAsync(HttpClient client, string user, StageRecord stage, CancellationToken cancellationToken)
    {
        if (stage.Source is null)
        {
            // The source store was never reached, so the copy is empty and cannot become the user's mail. Or the copy was pushed: its source has no fence, and
            // only a complete copy may be waiting for its activation.
            return stage.Hold is null;
        }

        var head = await new PullSource(client, new Uri(stage.From), user, stage.Move).HeadAsync(cancellationToken);
        return head.Store == stage.Source
            ? head.Hold is null
            : throw new PullFailedException($"The store at {stage.From} is {head.Store} now, but the copy was made from {stage.Source}.");
    }
}
