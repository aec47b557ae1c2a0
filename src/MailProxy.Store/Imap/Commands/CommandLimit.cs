namespace MailProxy.Store.Imap.Commands;

/// <summary>A limit on the arguments of one command. It is checked while the command is parsed. docs/store-imap.md lists the limits.</summary>
/// <param name="What">What is counted, in the plural.</param>
internal sealed record CommandLimit(int Most, string What)
{
    /// <summary>AND, OR and NOT do not count.</summary>
    public static CommandLimit SearchKeys { get; } = new(2_000, "search keys");

    /// <summary>Each of these keys goes through the whole text of every message.</summary>
    public static CommandLimit TextKeys { get; } = new(200, "BODY and TEXT keys");

    /// <summary>The limit protects the stack. A chain of ORs is one level.</summary>
    public static CommandLimit SearchDepth { get; } = new(100, "levels of AND, OR and NOT");

    /// <summary>Outlook asks for about ten items.</summary>
    public static CommandLimit FetchItems { get; } = new(100, "items to fetch");

    /// <summary>Apple Mail asks for about twenty names.</summary>
    public static CommandLimit FieldNames { get; } = new(200, "names in a list of header fields");

    public static CommandLimit PartNumbers { get; } = new(MessageLimits.Depth, "numbers in the path of a part");

    /// <summary>Most clients send one pattern, and Apple Mail sends up to three.</summary>
    public static CommandLimit Patterns { get; } = new(20, "patterns");

    /// <summary>Each pattern counts with its reference, and a run of wildcards counts as one character. A mailbox name has at most 500 octets.</summary>
    public static CommandLimit PatternLength { get; } = new(2_048, "characters in its patterns");

    /// <summary>No more than ten options of LIST, or items of STATUS, exist.</summary>
    public static CommandLimit Options { get; } = new(10, "options or items in a list");

    /// <summary>Each change of the user's mail is compared with all groups and names.</summary>
    public static CommandLimit EventGroups { get; } = new(1_000, "event groups");

    public static CommandLimit EventMailboxes { get; } = new(1_000, "mailbox names");

    public static CommandLimit Flags { get; } = new(200, "flags");

    /// <summary>The longest registered keyword (RFC 5788) has fewer than 20 characters.</summary>
    public static CommandLimit KeywordLength { get; } = new(100, "characters in a keyword");

    /// <exception cref="StoreFaultException">The count is too high. The session answers with <c>NO [LIMIT]</c>, as for the engine's limits.</exception>
    public void Check(int count)
    {
        if (count > Most)
        {
            throw new StoreFaultException(StoreFaultKind.Limit, string.Create(CultureInfo.InvariantCulture, $"A command can have {Most} {What} at most."));
        }
    }
}
