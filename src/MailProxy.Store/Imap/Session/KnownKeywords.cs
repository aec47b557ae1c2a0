namespace MailProxy.Store.Imap.Session;

/// <summary>
/// The keywords that the client knows. The FLAGS response must list a keyword before the client gets a message with this keyword (RFC 3501 7.2.6).
/// </summary>
internal sealed class KnownKeywords(ListedKeywords ofMailbox)
{
    private readonly HashSet<string> _known = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _words = [];

    /// <summary>True if there are keywords that have not been sent to the client.</summary>
    public bool HasNew { get; private set; }

    public void Add(MessageEntry message)
    {
        foreach (var keyword in message.Keywords)
        {
            if (TryAdd(keyword))
            {
                ofMailbox.Add(keyword);
            }
        }
    }

    /// <summary>
    /// Adds the keywords that were once used in this mailbox, but are no longer on any message. A client may still have them in its cache, so FLAGS must list
    /// them.
    /// </summary>
    public void AddEarlier()
    {
        // Unused keywords are added only until the FLAGS list is half full, so that there is room for new keywords.
        foreach (var keyword in ofMailbox.Words.TakeWhile(_ => _words.Count < ListedKeywords.Limit / 2))
        {
            TryAdd(keyword);
        }
    }

    /// <summary>Returns the FLAGS and PERMANENTFLAGS responses. The caller must send them at once.</summary>
    public string Describe(bool isReadOnly)
    {
        HasNew = false;
        var flags = string.Join(' ', _words.Prepend(FlagText.All));
        return $"* FLAGS ({flags})\r\n"
            + (isReadOnly
                ? "* OK [PERMANENTFLAGS ()] Flags cannot be changed.\r\n" : $"* OK [PERMANENTFLAGS ({flags} \\*)] Flags and new keywords are permanent.\r\n");
    }

    private bool TryAdd(string keyword)
    {
        if (_words.Count == ListedKeywords.Limit || !_known.Add(keyword))
        {
            return false;
        }

        _words.Add(keyword);
        HasNew = true;
        return true;
    }
}
