using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.ForeignStores;

/// <param name="Name">As the store sends it, with one character for each octet.</param>
/// <param name="Path">The name in Unicode, without the prefix, and with <c>/</c> between levels.</param>
/// <param name="HighestModSeq">0 if the store has no mod-sequences.</param>
/// <param name="Messages">Sorted by UID. All are below <paramref name="UidNext"/>.</param>
internal sealed record Folder(string Name, string Path, uint UidValidity, uint UidNext, ulong HighestModSeq, IReadOnlyList<Message> Messages)
{
    public SpecialUse SpecialUse { get; init; }

    /// <summary>Like <see cref="Path"/>, with the prefix as its first level.</summary>
    public string FullPath { get => field ?? Path; init; }

    /// <summary>True if a Dovecot keeps it in a hidden namespace of the user, apart from the other folders.</summary>
    public bool IsApart { get; init; }

    /// <summary>True if LIST does not show it, because the user lacks the right <c>l</c>.</summary>
    public bool IsUnlisted { get; init; }

    /// <summary>The UIDs of damaged messages that <see cref="Messages"/> leaves out. The user has not deleted them.</summary>
    public IReadOnlyList<uint> Skipped { get; init; } = [];

    public string UnicodeName => Decode(Name);

    public static string Encode(string name) => ImapModifiedUtf7.Encode(name);

    /// <summary>Returns a name as doveadm takes it.</summary>
    public static string Decode(string name) => ImapModifiedUtf7.DecodeLoosely(Encoding.Latin1.GetBytes(name));

    public List<Mail> AllMail() => [.. Messages.Select(message => new Mail(this, message))];
}

/// <param name="Flags">Without <c>\Recent</c>, sorted, and separated by blanks.</param>
internal readonly record struct Message(uint Uid, string Flags, ulong ModSeq, uint Size)
{
    /// <summary>A digest of Dovecot's GUID and the size, or 0. A copy by <c>dsync</c> has the same.</summary>
    public UInt128 Guid { get; init; }

    /// <summary>What <see cref="MaildirSizes.FileSizeOf"/> says.</summary>
    public uint FileSize { get; init; }

    /// <summary>A hash code of INTERNALDATE, if there is no GUID.</summary>
    public int Date { get; init; }

    /// <summary>True if there is no GUID, and INTERNALDATE is not a positive number of seconds with 32 bits.</summary>
    public bool HasOddDate { get; init; }
}
