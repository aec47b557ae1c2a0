namespace MailProxy.Store.Imap.Search;

/// <summary>Search keys without an argument, and KEYWORD (RFC 3501 6.4.4).</summary>
internal static class SearchFlagKeys
{
    /// <summary>Returns the condition that a search key stands for, or null if the key is unknown.</summary>
    public static SearchKey? Find(string name) => name switch
    {
        "ALL" or "SAVEDATESUPPORTED" => SearchKey.OnEntry(static _ => true),
        "RECENT" => SearchKey.OnEntry(static target => target.IsRecent),
        "OLD" => SearchKey.OnEntry(static target => !target.IsRecent),
        "NEW" => SearchKey.OnEntry(static target => target.IsRecent && !target.Entry.Flags.HasFlag(MessageFlags.Seen)),
        "ANSWERED" => Flag(MessageFlags.Answered, true),
        "UNANSWERED" => Flag(MessageFlags.Answered, false),
        "DELETED" => Flag(MessageFlags.Deleted, true),
        "UNDELETED" => Flag(MessageFlags.Deleted, false),
        "DRAFT" => Flag(MessageFlags.Draft, true),
        "UNDRAFT" => Flag(MessageFlags.Draft, false),
        "FLAGGED" => Flag(MessageFlags.Flagged, true),
        "UNFLAGGED" => Flag(MessageFlags.Flagged, false),
        "SEEN" => Flag(MessageFlags.Seen, true),
        "UNSEEN" => Flag(MessageFlags.Seen, false),
        _ => null,
    };

    public static SearchKey Keyword(string keyword, bool isSet) =>
        SearchKey.OnEntry(target => target.Entry.Keywords.Contains(keyword, StringComparer.OrdinalIgnoreCase) == isSet);

    private static SearchKey Flag(MessageFlags flag, bool isSet) => SearchKey.OnEntry(target => target.Entry.Flags.HasFlag(flag) == isSet);
}
