namespace MailProxy.Moves.Locating;

/// <summary>Asks a reference store what it has of users. This creates nothing there.</summary>
internal sealed class ReferenceLooks(MoveContext context)
{
    private const int AtOnce = 4;

    public static StoreMail Of(string store, Holding holding)
    {
        var isFenced = holding.RefersTo is not null;
        return new(store)
        {
            Live = isFenced ? null : holding.Own,
            Old = isFenced ? holding.Own : null,
            Staged = holding.Staged,
            RefersTo = holding.RefersTo,
            Inbox = holding.Inbox,
            MergedInto = holding.MergedInto,
            Skipped = holding.Skipped,
            Arrival = holding.Arrival,
            Departure = holding.Departure,
        };
    }

    /// <summary>Returns an answer for each look, in their order.</summary>
    public async Task<IReadOnlyList<StoreMail>> LookAsync(StoreNode store, IReadOnlyList<Look> looks, CancellationToken stop)
    {
        var answers = new StoreMail[looks.Count];
        await Parallel.ForAsync(
            0, looks.Count, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop },
            async (index, cancel) => answers[index] = await AskReferenceAsync(store, looks[index].User, cancel));
        return answers;
    }

    private async Task<StoreMail> AskReferenceAsync(StoreNode store, string user, CancellationToken stop)
    {
        try
        {
            return Of(store.Id, await context.Clients.AskAsync(store, client => client.HoldingAsync(user, stop)));
        }
        catch (MoveException exception)
        {
            return new(store.Id) { Doubt = exception.Message };
        }
    }
}
