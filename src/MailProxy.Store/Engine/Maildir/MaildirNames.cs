namespace MailProxy.Store.Engine.Maildir;

/// <summary>Makes and reads the names of folders and files in Maildir++, as Dovecot and Courier use them.</summary>
internal static class MaildirNames
{
    /// <summary>Only the first 26 keywords of a mailbox can appear in file names, as the letters a to z.</summary>
    public const int KeywordLetters = 26;

    private const string Host = ".mailproxy,S=";

    // The letters are in ASCII order, as Maildir requires.
    private static readonly (char Letter, MessageFlags Flag)[] Letters =
        [('D', MessageFlags.Draft), ('F', MessageFlags.Flagged), ('R', MessageFlags.Answered), ('S', MessageFlags.Seen), ('T', MessageFlags.Deleted)];

    /// <summary>
    /// Returns the name of a mailbox's folder below the user's folder. For INBOX the result is empty, because INBOX is stored in the user's folder itself.
    /// </summary>
    public static string OfMailbox(string mailbox) => mailbox == MailboxName.Inbox ? "" : FileNames.Shorten("." + FileNames.Dotted(mailbox));

    /// <summary>The reverse of <see cref="FileNames.Dotted"/>.</summary>
    public static string Undotted(string name) => Unescaped(name.Replace('.', '/'));

    /// <summary>Decodes a name as Dovecot keeps it. Its plugin listescape also escapes a tilde at the start.</summary>
    public static string Unescaped(string name) => ImapModifiedUtf7.DecodeLoosely(Encoding.UTF8.GetBytes(
        (name.StartsWith("\\7e", StringComparison.Ordinal) ? "~" + name[3..] : name)
            .Replace("\\2e", ".", StringComparison.Ordinal).Replace("\\5c", "\\", StringComparison.Ordinal)));

    /// <summary>
    /// Returns the part of a file's name that never changes. In the name, S= is the file's size, and W= is its size with CRLF line ends. They are equal,
    /// because the store keeps CRLF.
    /// </summary>
    public static string BaseOf(MessageEntry message, uint uidValidity) => string.Create(
        CultureInfo.InvariantCulture,
            $"{Math.Max(0, message.InternalDate.ToUnixTimeSeconds())}.V{uidValidity}U{message.Uid}{Host}{message.Size},W={message.Size}");

    /// <param name="keywords">The mailbox's keywords. The first keyword is the letter a, the second is b, and so on.</param>
    public static string OfMessage(MessageEntry message, uint uidValidity, IReadOnlyList<string> keywords) => string.Concat(
        BaseOf(message, uidValidity),
        ":2,",
        string.Concat(Letters.Where(one => message.Flags.HasFlag(one.Flag)).Select(one => one.Letter)),
        string.Concat(keywords.Take(KeywordLetters).Index()
            .Where(one => message.Keywords.Contains(one.Item, StringComparer.OrdinalIgnoreCase)).Select(one => (char)('a' + one.Index))));

    /// <summary>Returns a file's name without its flags.</summary>
    public static string BaseOf(string file) => file.Split(':')[0];

    /// <summary>True if the file's name was made by this store. The store never removes other files.</summary>
    public static bool IsOurs(string file) => file.Contains(Host, StringComparison.Ordinal);

    /// <summary>Reads the flags in a file's name. Letters without a meaning are ignored.</summary>
    public static (MessageFlags Flags, ImmutableArray<string> Keywords) FlagsOf(string file, IReadOnlyList<string?> keywords)
    {
        var letters = file.Split(":2,") is [_, .., var last] ? last.Split(',')[0] : "";
        return (
            Letters.Where(one => letters.Contains(one.Letter, StringComparison.Ordinal)).Aggregate(MessageFlags.None, (flags, one) => flags | one.Flag),
            [.. letters.Where(char.IsAsciiLetterLower).Select(letter => keywords.ElementAtOrDefault(letter - 'a')).OfType<string>()]);
    }
}
