namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Gives a Dovecot's copy the flags of the original. dsync merges flags, and may take the copy's for the newer ones.</summary>
internal static class FlagCorrection
{
    private const int BatchMessages = 500;

    /// <summary>Returns true if any differed. The comparison finds those that the store has refused.</summary>
    public static async Task<bool> RunAsync(Account target, List<Mail> copies, Mailbox original, List<Mail> originals, CancellationToken stop)
    {
        var wrong = Matching.InPlace(copies, original, originals)
            .Where(pair => pair.Other?.Message.Flags.Equals(pair.Mail.Message.Flags, StringComparison.OrdinalIgnoreCase) == false).ToList();
        if (wrong.Count == 0)
        {
            return false;
        }

        await target.ByImapAsync(
            async session =>
            {
                foreach (var folder in wrong.GroupBy(pair => pair.Mail.Folder))
                {
                    await StoreAsync(session, folder.Key, folder.ToLookup(pair => pair.Other!.Message.Flags, pair => pair.Mail.Uid), stop);
                }
            },
            stop);
        return true;
    }

    private static async Task StoreAsync(ImapSession session, Folder folder, ILookup<string, uint> uidsByFlags, CancellationToken stop)
    {
        ImapClient.Require(await session.Imap.RunAsync($"SELECT {ImapClient.Quote(folder.Name)}", stop), folder.Path);

        // The flags are the old store's text. Only atoms can stand in a command (RFC 9051 9).
        foreach (var same in uidsByFlags.Where(same => same.Key.All(octet => octet >= ' ' && octet is not ('(' or ')' or '{' or '"'))))
        {
            foreach (var batch in same.Chunk(BatchMessages))
            {
                await session.Imap.RunAsync($"UID STORE {string.Join(',', batch)} FLAGS.SILENT ({same.Key})", stop);
            }
        }

        await session.LeaveAsync(folder, stop);
    }
}
