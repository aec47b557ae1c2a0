namespace MailProxy.Moves.Locating;

/// <summary>Where users may have mail that no store can be asked about.</summary>
/// <param name="LeftOut">The stores without mailboxes to ask. They never will have any, so no verdict waits for them.</param>
/// <param name="Unmerged">For each store with a server that is not merged, what the operator must do.</param>
internal sealed record BlindSpots(IReadOnlyList<string> LeftOut, IReadOnlyDictionary<string, string> Unmerged)
{
    public static BlindSpots None { get; } = new([], new Dictionary<string, string>());

    public IReadOnlyList<string> LeftOutNotes => [.. LeftOut.Select(NoteOf)];

    public static string NoteOf(string store) => $"{store} was left out: it registers no port for IMAP, so it has no mailboxes to ask.";

    public static IReadOnlyList<string> LeftOutOf(MoveContext context) =>
        [.. context.Router.Stores.Where(store => !StoreKinds.HasMailboxes(store)).Select(store => store.Id).Order(StringComparer.Ordinal)];

    public static async Task<BlindSpots> ReadAsync(MoveContext context, CancellationToken stop)
    {
        var unmerged = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var store in context.Router.Stores)
        {
            if (await UnmergedServers.DescribeAsync(context, store.Id, stop) is { } found)
            {
                unmerged[store.Id] = found;
            }
        }

        return new(LeftOutOf(context), unmerged);
    }
}
