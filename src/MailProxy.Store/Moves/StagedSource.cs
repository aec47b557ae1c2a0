namespace MailProxy.Store.Moves;

/// <summary>Asks the source of a staged copy what it has, if no command brings that proof.</summary>
internal static class StagedSource
{
    /// <summary>Returns no proof for a pushed copy, because this store has no account at its source.</summary>
    /// <exception cref="PullFailedException">The source did not answer.</exception>
    public static async Task<LiveMail> ReadAsync(Func<HttpClient> newClient, string user, StageRecord stage, CancellationToken stop)
    {
        if (stage.Source is null || stage.From == UserPush.Source)
        {
            return DeletionCases.NoProof;
        }

        using var http = newClient();
        http.BaseAddress = new(stage.From);
        try
        {
            return await new StoreMailReader(new(http), user).DigestAsync(stop);
        }
        catch (StoreMoveException exception)
        {
            throw new PullFailedException(exception.Message, exception);
        }
    }
}
