namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Runs what doveadm deletes in one run of one move, each request under a record of <see cref="StrayBackups"/>.</summary>
internal sealed class RecordedBackups(StrayBackups strays, MoveRecord move, StoreNode server)
{
    private bool _isUnanswered;

    /// <exception cref="MoveException">No answer came, or an earlier backup of this run may still be running.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> backup, CancellationToken stop)
    {
        // The route changes only after a pass that has succeeded, so no later check is needed.
        if (_isUnanswered)
        {
            await strays.RequireNoneAsync(move.User, move.To, StrayBackups.ShortTimeout, move, stop);
        }

        _isUnanswered = true;
        var answer = await strays.RunAsync(move, server, backup, stop);
        _isUnanswered = false;
        return answer;
    }
}
