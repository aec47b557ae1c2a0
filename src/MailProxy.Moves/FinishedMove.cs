namespace MailProxy.Moves;

/// <summary>
/// Answers a move to the store that the user's route names already, so that a program can repeat its request. The route may have been written
/// without the mail, so the stores are asked.
/// </summary>
internal sealed class FinishedMove(MoveContext context, MoveReport report)
{
    /// <param name="rule">Why the route names this store.</param>
    /// <param name="purges">True if the move was to delete the old copy.</param>
    /// <exception cref="MoveException">Work is left that the move would have done.</exception>
    public async Task ConfirmAsync(string user, string store, string rule, bool purges, CancellationToken stop)
    {
        var location = await new Locator(context, LocateLogins.Nowhere).LocateAsync(user, pins: false, stop);
        var routed = $"{user} is routed to {store} already ({rule})";
        if (location.Verdict is not (LocateVerdict.Right or LocateVerdict.Unknown))
        {
            throw new MoveException($"{routed}, so nothing was moved. {location.Sentence} See: mailproxy locate {ShellWord.Of(user)}");
        }

        if (purges && location.Stores.FirstOrDefault(one => one.Store != store && one.HasMail) is { } old)
        {
            throw new MoveException($"{routed}, but {old.Store} still has a copy. Delete it with: mailproxy user purge {ShellWord.Of(user)}");
        }

        var doubt = location.Verdict == LocateVerdict.Unknown ? $" {location.Sentence}" : "";
        var sentence = $"{routed}. Nothing was moved.{doubt}";
        report.Tell(sentence, new MoveEnd(Done: true, user, store, sentence, HeldSeconds: 0, Messages: 0, Octets: 0));
    }
}
