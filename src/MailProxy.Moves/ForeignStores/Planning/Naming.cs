namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>How a store names folders. All names here are in Unicode.</summary>
/// <param name="Prefix">Of the user's own folders, such as <c>INBOX.</c>.</param>
internal sealed record Naming(string Prefix, char Separator)
{
    public static Naming OfReferenceStore { get; } = new("", '/');

    /// <summary>True for a Maildir without an escape character, where Dovecot replaces dots by underscores.</summary>
    public bool LosesDots { get; init; }

    /// <summary>Null if the store was not asked for its other namespaces.</summary>
    public Namespaces? Spaces { get; init; }

    /// <summary>Returns the name with its prefix, and with <c>/</c> between the levels.</summary>
    public string FullPathOf(string name) => string.Join('/', name.Split(Separator).Select(level => level.Replace('/', '_')));

    /// <summary>The same without the prefix. But <c>INBOX.Inbox</c> keeps it, or it would become the INBOX.</summary>
    public string PathOf(string name) => FullPathOf(HasPrefix(name) && !IsSecondInbox(name) ? name[Prefix.Length..] : name);

    public bool HasPrefix(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Servers take the prefix <c>INBOX.</c> in any case, as they do the name INBOX (RFC 3501 5.1).</summary>
    public string WithCapitalInbox(string name) =>
        Prefix == $"INBOX{Separator}" && name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase) ? Prefix + name[Prefix.Length..] : name;

    public bool IsSecondInbox(string name) => Prefix.Length > 0 && HasPrefix(name)
        && name[Prefix.Length..].Split(Separator)[0].Equals("INBOX", StringComparison.OrdinalIgnoreCase);

    /// <summary>Joins levels as dsync does, which replaces what cannot be in one.</summary>
    public string Join(IEnumerable<string> levels) =>
        string.Join(Separator, levels.Select(level => (LosesDots ? level.Replace('.', '_') : level).Replace(Separator, '_')));
}
