using MailProxy.Protocols.Imap;

namespace MailProxy.ForeignStores;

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
