namespace MailProxy.ForeignStores;

/// <summary>A user's mail at one store, as IMAP shows it, without the contents.</summary>
/// <param name="Prefix">The prefix of the user's own folders (RFC 2342), such as <c>INBOX.</c>.</param>
/// <param name="Subscriptions">In the form of <see cref="Folder.Path"/>.</param>
/// <param name="Foreign">The prefixes of other namespaces that have folders. A move leaves these out.</param>
internal sealed record Mailbox(string Prefix, char Separator, IReadOnlyList<Folder> Folders, IReadOnlyList<string> Subscriptions, IReadOnlyList<string> Foreign)
{
    public Folder? Inbox => Folders.FirstOrDefault(folder => folder.Name == "INBOX");

    /// <summary>Finds the copy of another store's folder. A copy has the same UIDVALIDITY, but Dovecot may have changed characters of its name.</summary>
    public Folder? CopyOf(Folder original) => original.Name == "INBOX" ? Inbox
        : Folders.FirstOrDefault(folder => folder.Path == original.Path && folder.UidValidity == original.UidValidity)
        ?? Folders.FirstOrDefault(folder => folder.UidValidity == original.UidValidity && folder.Name != "INBOX"
            && folder.Path.Where(char.IsLetterOrDigit).SequenceEqual(original.Path.Where(char.IsLetterOrDigit)))
        ?? Folders.FirstOrDefault(folder => folder.Path == original.Path);
}

/// <param name="Name">As the store sends it, with one character for each octet.</param>
/// <param name="Path">The name in Unicode, without the prefix, and with <c>/</c> between levels.</param>
/// <param name="HighestModSeq">0 if the store has no mod-sequences.</param>
/// <param name="Messages">Sorted by UID. All are below <paramref name="UidNext"/>.</param>
internal sealed record Folder(string Name, string Path, uint UidValidity, uint UidNext, ulong HighestModSeq, IReadOnlyList<Message> Messages)
{
    public SpecialUse SpecialUse { get; init; }
}

/// <param name="Flags">Without <c>\Recent</c>, sorted, and separated by blanks.</param>
internal readonly record struct Message(uint Uid, string Flags, ulong ModSeq, uint Size);
