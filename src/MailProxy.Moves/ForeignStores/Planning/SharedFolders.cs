namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>Finds the folders that a user shares with others, by their rights (RFC 4314).</summary>
internal static class SharedFolders
{
    /// <summary>Returns who else may read or fill each shared folder, as printable text.</summary>
    public static async Task<Dictionary<Folder, string>> FindAsync(ImapSession session, Mailbox mailbox, string user, CancellationToken stop)
    {
        var shared = new Dictionary<Folder, string>();
        if (!await session.OffersAsync(["ACL"], stop))
        {
            return shared;
        }

        var folders = mailbox.WithoutMark().Folders;
        var othersByName = new Dictionary<string, List<string>>();
        Action<ImapData[]> take = data => othersByName[CanonicalName(mailbox, data is [var name, ..] ? name.Text : "")] = [.. OthersOf(data, user)];
        await session.Imap.RunTogetherAsync([.. folders.Select(folder => new ImapRequest($"GETACL {ImapClient.Quote(folder.Name)}", "ACL", take))], stop);
        foreach (var folder in folders)
        {
            var others = othersByName.GetValueOrDefault(CanonicalName(mailbox, folder.Name));
            if (others is { Count: > 0 })
            {
                shared[folder] = PrintableText.Of(string.Join(", ", others));
            }
            else if (others is null && folder.Messages.Count > 0)
            {
                shared[folder] = "unknown users (its rights cannot be read)";
            }
        }

        return shared;
    }

    /// <summary>Returns the names for the owner in an ACL. Cyrus leaves its default domain out, but beside the whole name that is somebody else.</summary>
    public static HashSet<string> OwnersIn(ImapData[] acl, string user)
    {
        var hasWholeName = acl.Skip(1).Chunk(2).Any(pair => NameOf(pair[0]).Equals(user, StringComparison.OrdinalIgnoreCase));
        return new(["owner", hasWholeName ? user : user.Split('@')[0]], StringComparer.OrdinalIgnoreCase);
    }

    public static string NameOf(ImapData identifier) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(identifier.Text)).TrimStart('#');

    // RFC 3501 5.1.
    private static string CanonicalName(Mailbox mailbox, string name) =>
        name.Equals("INBOX", StringComparison.OrdinalIgnoreCase) ? "INBOX" : mailbox.Naming.WithCapitalInbox(name);

    // A name that begins with a dash takes rights away.
    // Courier gives each folder to its group of administrators. Dovecot puts # before a name from its global ACLs.
    private static IEnumerable<string> OthersOf(ImapData[] data, string user) =>
        from pair in data.Skip(1).Chunk(2)
        where pair.Length == 2 && pair[1].Text.AsSpan().ContainsAny('r', 'i')
        let name = NameOf(pair[0])
        where !name.StartsWith('-') && !OwnersIn(data, user).Contains(name) && !name.Equals("administrators", StringComparison.OrdinalIgnoreCase)
        select name;
}
