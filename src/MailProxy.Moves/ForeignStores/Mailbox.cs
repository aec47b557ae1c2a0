namespace MailProxy.Moves.ForeignStores;

/// <summary>A user's mail at one store, as IMAP shows it, without the contents.</summary>
/// <param name="Prefix">The prefix of the user's own folders (RFC 2342), such as <c>INBOX.</c>.</param>
/// <param name="Subscriptions">In the form of <see cref="Folder.Path"/>.</param>
/// <param name="Foreign">The prefixes of other namespaces that have folders. A move leaves these out.</param>
internal sealed record Mailbox(string Prefix, char Separator, IReadOnlyList<Folder> Folders, IReadOnlyList<string> Subscriptions, IReadOnlyList<string> Foreign)
{
    /// <summary>The names of all folders that are not the user's own, as the store sends them.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    /// <summary>The subscriptions in namespaces that are not the user's own, in Unicode.</summary>
    public IReadOnlyList<string> OthersSubscribed { get; init; } = [];

    /// <summary>The parents that the store lists like folders, although they do not exist.</summary>
    public IReadOnlyList<string> FalseParents { get; init; } = [];

    /// <summary>The folders on a Dovecot's disk that IMAP neither lists nor opens, in Unicode.</summary>
    public IReadOnlyList<string> Closed { get; init; } = [];

    public Naming Naming => new(Folder.Decode(Prefix), Separator);

    public Folder? Inbox => Folders.FirstOrDefault(folder => folder.Name == "INBOX");

    /// <summary>True if <see cref="MarkFolder"/> is about another store.</summary>
    public bool IsMarkCopied { get; init; }

    public Folder? MarkFolder => Folders.FirstOrDefault(folder => folder.Path == OldCopy.Mark);

    /// <summary>The folder that marks this mailbox as an old copy, or null.</summary>
    public Folder? Mark => IsMarkCopied ? null : MarkFolder;

    /// <summary>What a move copies.</summary>
    public Mailbox WithoutMark() => this with { Folders = [.. Folders.Where(folder => folder.Path != OldCopy.Mark)] };

    public List<Mail> AllMail() => [.. Folders.SelectMany(folder => folder.AllMail())];

    /// <param name="mail">Messages of these folders, of which some may have been read.</param>
    public LiveMail ToLiveMail(string store, IEnumerable<Mail> mail, Scripts scripts)
    {
        static UInt128 DigestOf(Mail one) => one.IsUnread ? LiveFolder.Unread : one.Digest;
        var byFolder = mail.ToLookup(one => one.Folder.Name);
        List<LiveFolder> folders = [];
        foreach (var folder in Folders)
        {
            var damaged = folder.Skipped.Select(uid => (uid, UInt128.Zero));
            var messages = byFolder[folder.Name].Select(one => (one.Uid, DigestOf(one))).Concat(damaged);
            folders.Add(new(folder.Path, folder.UidValidity, folder.UidNext, messages.ToDictionary()));
        }

        return new(store, folders, [.. scripts.All.Select(script => script.Digest)]) { IsOldCopy = Mark is not null };
    }
}
