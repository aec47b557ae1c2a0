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
            var node = context.ServerOf(store, user, null);
            if (StoreKinds.Of(node) == StoreKind.Reference)
            {
                return Of(store, await context.Clients.AskAsync(node, client => client.GetAsync(user, stop)));
            }

            return await context.Foreign.Copies.FindAsync(context, user, node, stop) switch
            {
                null => new(store, false, $"{store} has no mail of the user"),
                { Since: null } mail => new(store, true, $"{store} has {mail.Messages} messages"),
                var old => new(store, false, $"{store} has an old copy with {old.Messages} messages"),
            };
        }
        catch (MoveException exception)
        {
            return new(store, null, $"{store} does not answer ({exception.Message})");
        }
    }

    private static StoreHolding Of(string store, UserMoveState state)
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
