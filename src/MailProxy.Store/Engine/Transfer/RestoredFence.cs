namespace MailProxy.Store.Engine.Transfer;

/// <summary>Makes the restored mail of a user who lives at another store an old copy, as a move would have left it.</summary>
internal static class RestoredFence
{
    // No hold has this id, so no move can take the fence for its own step.
    private const string NoHold = "restored";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public static async Task SetAsync(StoreParts parts, string user, Departure departure, CancellationToken stop)
    {
        // Nobody has compared this copy with the live mail. With gaps, a purge does not take what that lacks for deleted by the user.
        var fence = new ForwardingRecord(departure.Move, NoHold, departure.To, HasGaps: true);
        await parts.Committer.SubmitAsync(
            group =>
            {
                group.MustServe(user);
                group.SetMove(user, group.MoveOf(user) with { Fence = fence });
                return true;
            },
            stop);
        await parts.Sessions.EndAsync(user, Grace, stop);
    }
}
