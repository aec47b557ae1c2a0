namespace MailProxy.Store.Imap.Search;

/// <summary>A search whose result the server keeps up to date with ADDTO and REMOVEFROM (RFC 5267 4.3).</summary>
/// <param name="matching">The UIDs of the matching messages, as last reported to the client.</param>
internal sealed class SearchContext(string tag, SearchKey key, HashSet<uint> matching, bool byUid)
{
    // The maximum number of these searches in a session. Every change of the mailbox must be tested against each of them.
    private const int Limit = 10;

    public string Tag => tag;

    public static void Begin(ImapSession session, SearchKey key, List<int> found, bool byUid)
    {
        var selected = session.Selected!;
        if (selected.Contexts.Count == Limit)
        {
            session.Client.Write($"* NO [NOUPDATE \"{session.Tag}\"] Too many searches are being updated. End one with CANCELUPDATE.\r\n");
            return;
        }

        selected.Contexts.Add(new(session.Tag, key, [.. found.Select(index => selected[index].Uid)], byUid));
    }

    /// <summary>Runs CANCELUPDATE.</summary>
    public static ValueTask<ImapReply> CancelAsync(ImapSession session, ImapCommand command)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        HashSet<string> tags = new(StringComparer.Ordinal);
        while ((tags.Count == 0 || arguments.TryReadSpace()) && arguments.TryReadString(out var tag))
        {
            tags.Add(Encoding.Latin1.GetString(tag));
        }

        return tags.Count == 0 || !arguments.AtEnd ? ImapReply.Bad("CANCELUPDATE takes the tags of searches, in quotes.")
            : session.Selected!.Contexts.RemoveAll(context => tags.Contains(context.Tag)) == tags.Count ? ImapReply.Ok("CANCELUPDATE completed.")
            : ImapReply.No("No search with such a tag is being updated.");
    }

    /// <summary>Returns the response for messages that are about to be expunged.</summary>
    public string Remove(List<MessageChange> gone) =>
        Describe("REMOVEFROM", [.. gone.Where(change => matching.Remove(change.Message.Entry.Uid)).Select(change => Number(change, change.Before))]);

    /// <summary>Tests the new and the changed messages. Call this after the client has been told of them.</summary>
    public async ValueTask UpdateAsync(ImapSession session, IReadOnlyList<MessageChange> changes)
    {
        var present = changes.Where(change => change.After >= 0).ToList();
        var found = (await SearchWindow.FindAsync(session, key, present.Select(change => change.After))).ToHashSet();
        var removed = present.FindAll(change => !found.Contains(change.After) && matching.Remove(change.Message.Entry.Uid));
        var added = present.FindAll(change => found.Contains(change.After) && matching.Add(change.Message.Entry.Uid));
        session.Client.Write(Describe("REMOVEFROM", removed.ConvertAll(change => Number(change, change.After))));
        session.Client.Write(Describe("ADDTO", added.ConvertAll(change => Number(change, change.After))));
    }

    private uint Number(MessageChange change, int index) => byUid ? change.Message.Entry.Uid : (uint)index + 1;

    // In ADDTO and REMOVEFROM, the position 0 means that the result is in mailbox order.
    private string Describe(string name, List<uint> numbers) =>
        numbers.Count == 0 ? "" : $"{SearchReturn.Head(tag, byUid)} {name} (0 {ImapSequenceSet.Format(numbers)})\r\n";
}
