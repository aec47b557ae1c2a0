using MailProxy.Protocols.Imap;

namespace MailProxy.ForeignStores;

/// <summary>A user's mail at one store, as IMAP shows it, without the contents.</summary>
/// <param name="Prefix">The prefix of the user's own folders (RFC 2342), such as <c>INBOX.</c>.</param>
/// <param name="Subscriptions">In the form of <see cref="Folder.Path"/>.</param>
/// <param name="Foreign">The prefixes of other namespaces that have folders. A move leaves these out.</param>
internal sealed record Mailbox(string Prefix, char Separator, IReadOnlyList<Folder> Folders, IReadOnlyList<string> Subscriptions, IReadOnlyList<string> Foreign)
{
    /// <summary>The names of all folders that are not the user's own, as the store sends them.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    public Folder? Inbox => Folders.FirstOrDefault(folder => folder.Name == "INBOX");

    /// <summary>The folder that marks an old copy, or null.</summary>
    public Folder? Mark => Folders.FirstOrDefault(folder => folder.Path == OldCopy.Mark);

    /// <summary>What a move copies.</summary>
    public Mailbox WithoutMark() => this with { Folders = [.. Folders.Where(folder => folder.Path != OldCopy.Mark)] };

    public List<Mail> AllMail() => [.. Folders.SelectMany(folder => folder.AllMail())];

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

    /// <summary>Returns a name as doveadm takes it.</summary>
    public static string Decode(string name) => ImapModifiedUtf7.DecodeLoosely(Encoding.Latin1.GetBytes(name));

    public List<Mail> AllMail() => [.. Messages.Select(message => new Mail(this, message))];
}

/// <param name="Flags">Without <c>\Recent</c>, sorted, and separated by blanks.</param>
internal readonly record struct Message(uint Uid, string Flags, ulong ModSeq, uint Size)
{
    /// <summary>A digest of Dovecot's GUID and the size, or 0. A copy by <c>dsync</c> has the same.</summary>
    public UInt128 Guid { get; init; }

    /// <summary>A hash code of INTERNALDATE, if there is no GUID.</summary>
    public int Date { get; init; }
}

/// <summary>A message, and what is known of its content.</summary>
internal sealed class Mail(Folder folder, Message message)
{
    public Folder Folder => folder;

    public Message Message => message;

    public uint Uid => message.Uid;

    /// <summary>The <see cref="MailDigest"/>, or 0 if the content was not read.</summary>
    public UInt128 Digest { get; set; }

    /// <summary>True if the store has reported an error instead of the content.</summary>
    public bool IsUnreadable { get; set; }
}
