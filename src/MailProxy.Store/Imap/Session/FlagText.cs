namespace MailProxy.Store.Imap.Session;

/// <summary>
/// Reads and writes lists of flags (RFC 9051 9):
/// <code>
/// flag-list = "(" [flag *(SP flag)] ")"
/// flag      = "\" atom / atom
/// </code>
/// </summary>
internal static class FlagText
{
    private static readonly (MessageFlags Flag, string Name)[] Names =
    [
        (MessageFlags.Answered, "\\Answered"), (MessageFlags.Flagged, "\\Flagged"), (MessageFlags.Deleted, "\\Deleted"),
        (MessageFlags.Seen, "\\Seen"), (MessageFlags.Draft, "\\Draft"),
    ];

    private const string Recent = "\\Recent";

    public static string All { get; } = string.Join(' ', Names.Select(name => name.Name));

    /// <summary>Writes the flags of a message, without parentheses.</summary>
    public static string Format(MessageEntry message, bool isRecent) =>
        string.Join(
            ' ', Names.Where(name => message.Flags.HasFlag(name.Flag)).Select(name => name.Name).Concat(isRecent ? [Recent] : []).Concat(message.Keywords));

    /// <summary>Reads a list of flags in parentheses.</summary>
    public static bool TryReadList(ref ImapArgumentReader reader, out MessageFlags flags, out List<string> keywords)
    {
        flags = MessageFlags.None;
        keywords = [];
        return reader.TryRead((byte)'(') && (reader.TryRead((byte)')') || (TryReadFlags(ref reader, ref flags, keywords) && reader.TryRead((byte)')')));
    }

    /// <summary>Reads a list of flags with or without parentheses, as STORE allows.</summary>
    public static bool TryReadStoreFlags(ref ImapArgumentReader reader, out MessageFlags flags, out List<string> keywords)
    {
        if (reader.IsNext((byte)'('))
        {
            return TryReadList(ref reader, out flags, out keywords);
        }

        flags = MessageFlags.None;
        keywords = [];
        return TryReadFlags(ref reader, ref flags, keywords);
    }

    private static bool TryReadFlags(ref ImapArgumentReader reader, ref MessageFlags flags, List<string> keywords)
    {
        for (var count = 1; ; count++)
        {
            Commands.CommandLimit.Flags.Check(count);
            var isSystem = reader.TryRead((byte)'\\');
            if (!reader.TryReadAtom(out var octets) || !TryAdd(Encoding.ASCII.GetString(octets), isSystem, ref flags, keywords))
            {
                return false;
            }

            Commands.CommandLimit.KeywordLength.Check(octets.Length);
            if (!reader.TryReadSpace())
            {
                return true;
            }
        }
    }

    private static bool TryAdd(string name, bool isSystem, ref MessageFlags flags, List<string> keywords)
    {
        if (!isSystem)
        {
            if (!keywords.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                keywords.Add(name);
            }

            return true;
        }

        var flag = Names.FirstOrDefault(known => known.Name.AsSpan(1).Equals(name, StringComparison.OrdinalIgnoreCase)).Flag;
        flags |= flag;

        // \Recent is accepted but ignored. Only the server sets this flag, but clients send it back when they copy flags.
        return flag != MessageFlags.None || name.Equals("Recent", StringComparison.OrdinalIgnoreCase);
    }
}
