namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>Finds a server that ignores the authorization identity (RFC 4422 3.4.1), and opens the proxies' own mailbox for every user.</summary>
internal static class OwnAccountCheck
{
    private const int Attempts = 3;

    /// <param name="own">The proxies' account as a user of the same store.</param>
    /// <exception cref="MoveException">Both see the same mailbox.</exception>
    public static async Task RequireOtherMailboxAsync(Account user, Account own, CancellationToken stop)
    {
        var theirs = await user.ByImapAsync(session => ListAsync(session, stop), stop);
        HashSet<string> ours;
        try
        {
            ours = await own.ByImapAsync(session => ListAsync(session, stop), stop);
        }
        catch (MoveException)
        {
            // A server that ignores the name would answer as it did just now.
            await user.ByImapAsync(session => ListAsync(session, stop), stop);
            return;
        }

        // Two new mailboxes have the same folders too.
        if (ours.SetEquals(theirs) && await own.ByImapAsync(session => ShowsProbeAsync(session, user, stop), stop))
        {
            throw new MoveException(
                $"{user.Node.Id} ignores the name that the proxies' account asks for, so every user would get the mailbox of {own.Name}. "
                + "Register it with the login 'common' (docs/stores.md)")
            {
                Cause = MoveCauses.Login,
            };
        }
    }

    private static async Task<HashSet<string>> ListAsync(ImapSession session, CancellationToken stop) =>
        [.. (await session.ListAsync("LIST", stop)).Select(line => line.Name)];

    // An account that may create no folder cannot be tried so. The probe of another move, or of a killed one, serves as well while it lasts.
    private static async Task<bool> ShowsProbeAsync(ImapSession own, Account user, CancellationToken stop)
    {
        var prefix = (await own.ReadNamespacesAsync(stop)).Own;
        var probe = prefix + Probes.Name;
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var isOurs = (await own.Imap.RunAsync($"CREATE {ImapClient.Quote(probe)}", stop)).Status == "OK";
            var isSeen = (await user.ByImapAsync(session => ListAsync(session, stop), stop)).Contains(probe);
            if (isOurs)
            {
                await DeletionGate.RemoveProbeFolderAsync(own, prefix, stop);
            }

            if (isOurs || isSeen || (await ListAsync(own, stop)).Contains(probe))
            {
                return isSeen;
            }
        }

        return false;
    }
}
