namespace MailProxy.Moves;

/// <summary>What an operator must know about two stores before users move between them, whoever these are.</summary>
internal static class StoreNotes
{
    // Enough to find most public folders. The end of a drain looks as every user.
    private const int UsersPerDomain = 3;
    private const int MostUsers = 30;

    private const string Remedy = "To send that mail on, follow docs/hosting-panels.md#moving-a-user-to-another-panel";

    /// <summary>What the registrations say. The stores are the same for a move to another server.</summary>
    public static IEnumerable<MoveNote> Of(MoveContext context, string from, string to)
    {
        if (from != to && context.NodeOf(from) is { HasQueue: true })
        {
            yield return new(
                MoveCauses.Queue,
                $"{from} takes mail by SMTP, so its queue can deliver to the old mailbox after the move. "
                + "Purge only when that queue is empty. 'mailproxy locate --log-in' finds such mail.");
        }

        if (from != to && HasOwnMta(context, from))
        {
            yield return new(MoveCauses.Aliases, $"{OfLocalMail(from)}. The move needs --accept-loss {MoveCauses.Aliases}.");
        }

        if (from != to && HasOwnMta(context, to))
        {
            yield return new(
                MoveCauses.Aliases,
                $"No move copies aliases to {to}, which also refuses or keeps local mail for users of the domain who live elsewhere. {Remedy}.");
        }

        if (context.NodeOf(to) is { HasQueue: false } target && !target.Ports.ContainsKey(StoreService.Lmtp))
        {
            yield return new(MoveCauses.Path, $"{to} registers no port lmtp or smtp, so the proxies would defer all mail for the user.");
        }
    }

    /// <exception cref="MoveException">The old store would go on delivering mail that the user does not see.</exception>
    public static void RequireAccepted(MoveContext context, string from, string to, MoveLosses losses)
    {
        if (from != to && HasOwnMta(context, from))
        {
            losses.RequireAccepted(MoveCauses.Aliases, OfLocalMail(from));
        }
    }

    /// <summary>Asks what stays behind at a store when these users leave it. This logs in there, so call it once for all of them.</summary>
    public static async Task<IReadOnlyList<MoveNote>> OfSourceAsync(
        MoveContext context, string from, IEnumerable<string> users, CancellationToken stop)
    {
        List<MoveNote> notes = [];
        if (await UnmergedServers.DescribeAsync(context, from, stop) is { } unmerged)
        {
            notes.Add(new(MoveCauses.Unmerged, $"{unmerged} Until then, no move brings that mail, and nothing is purged at {from}."));
        }

        if (await TryListPublicFoldersAsync(context, from, users, stop) is { Count: > 0 } folders)
        {
            notes.Add(new(
                MoveCauses.NotOwn,
                $"No move copies the public folders of {from}: {PublicFolder.Describe(folders)}. Copy them: docs/moving-in.md#public-folders."));
        }

        return notes;
    }

    private static string OfLocalMail(string store) =>
        $"The aliases of {store}, and mail that colleagues submit there, still go to a user's old mailbox after the move. {Remedy}";

    // Mail that such a store accepts never passes the routes again.
    private static bool HasOwnMta(MoveContext context, string store) =>
        context.NodeOf(store) is { } node && (node.HasQueue || node.Ports.ContainsKey(StoreService.Submission));

    private static async Task<IReadOnlyList<PublicFolder>> TryListPublicFoldersAsync(
        MoveContext context, string store, IEnumerable<string> users, CancellationToken stop)
    {
        if (context.NodeOf(store) is not { } node || !StoreKinds.MayHavePublicFolders(node))
        {
            return [];
        }

        var sample = users.GroupBy(user => user[(user.LastIndexOf('@') + 1)..]).SelectMany(domain => domain.Take(UsersPerDomain));
        try
        {
            return await context.Foreign.ListPublicFoldersAsync(context, node, [.. sample.Take(MostUsers)], stop);
        }
        catch (MoveException)
        {
            // Each user's move meets the same fault, and reports it.
            return [];
        }
    }
}
