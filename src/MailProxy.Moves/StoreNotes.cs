namespace MailProxy.Moves;

/// <summary>What the two stores' registrations say about each move between them.</summary>
internal static class StoreNotes
{
    public static IEnumerable<MoveNote> Of(MoveContext context, MoveRecord move)
    {
        if (move.Server is null && context.NodeOf(move.From) is { HasQueue: true })
        {
            yield return new(
                MoveCauses.Queue,
                $"{move.From} takes mail by SMTP, so its queue can deliver to the old mailbox after the move. "
                + "Purge only when that queue is empty. 'mailproxy locate --log-in' finds such mail.");
        }

        if (context.NodeOf(move.To) is { HasQueue: false } target && !target.Ports.ContainsKey(StoreService.Lmtp))
        {
            yield return new(MoveCauses.Path, $"{move.To} registers no port lmtp or smtp, so the proxies would put off all mail for the user.");
        }
    }
}
