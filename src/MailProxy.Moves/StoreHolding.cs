namespace MailProxy.Moves;

/// <summary>What one store has of a user, whatever the routes say.</summary>
/// <param name="HasLiveMail">True if it has mail that is neither fenced nor marked as an old copy. Null if it does not answer.</param>
/// <param name="Text">A sentence without a full stop.</param>
/// <param name="RefersTo">The store that its fence names, or null.</param>
internal sealed record StoreHolding(string Store, bool? HasLiveMail, string Text, string? RefersTo = null)
{
    public static async Task<StoreHolding> AskAsync(MoveContext context, string store, string user, CancellationToken stop)
    {
        try
        {
            return await context.CopiesAt(context.ServerOf(store, user, null)).DescribeAsync(user, stop);
        }
        catch (MoveException exception)
        {
            return new(store, null, $"{store} does not answer ({exception.Message})");
        }
    }

    /// <param name="copy">What a store without fences has, or null.</param>
    public static StoreHolding Of(string store, OldCopies.OldCopyFacts? copy) => copy switch
    {
        null => new(store, false, $"{store} has no mail of the user"),
        { Since: null } => new(store, true, $"{store} has {copy.Messages} messages"),
        _ => new(store, false, $"{store} has an old copy with {copy.Messages} messages"),
    };

    public static StoreHolding Of(string store, UserMoveState state)
    {
        var staged = state.Staged is null ? "" : ", besides the copy of an unfinished move";
        if (state.Serving == UserServing.Fenced)
        {
            var mail = state.HasMail ? "an old copy" : "no mail";
            return new(store, false, $"{store} refers the user to {state.To?.Store}, and has {mail}{staged}", state.To?.Store);
        }

        return new(store, state.HasMail, $"{store} has {(state.HasMail ? "a live mailbox" : "no mail")} of the user{staged}");
    }
}
