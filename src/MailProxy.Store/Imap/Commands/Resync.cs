using MailProxy.Store.Imap.Fetch;

namespace MailProxy.Store.Imap.Commands;

/// <summary>The client's cached state of a mailbox (QRESYNC), which lets SELECT send only the changes (RFC 7162 3.2.5).</summary>
/// <param name="Uids">The UIDs that the client knows, or null for all.</param>
internal sealed record Resync(uint UidValidity, ulong ModSeq, ImapSequenceSet? Uids)
{
    /// <summary>
    /// Reads <c>"(" uidvalidity SP mod-sequence [SP known-uids] [SP "(" numbers SP uids ")"] ")"</c>. The last list is only a hint from the client.
    /// </summary>
    public static Resync? TryRead(ref ImapArgumentReader arguments)
    {
        if (!arguments.TryRead((byte)'(') || !arguments.TryReadNumber(out uint validity) || !arguments.TryReadSpace()
            || !arguments.TryReadNumber(out ulong modSeq))
        {
            return null;
        }

        ImapSequenceSet? uids = null;
        if (arguments.TryReadSpace() && !arguments.IsNext((byte)'(') && !ImapSequenceSet.TryRead(ref arguments, MessageSet.RangeLimit, out uids))
        {
            return null;
        }

        _ = arguments.TryReadSpace();
        var isRead = !arguments.TryRead((byte)'(') || (MessageSet.TryReadFirst(ref arguments, out _)
            && ImapSequenceSet.TryRead(ref arguments, MessageSet.RangeLimit, out _) && arguments.TryRead((byte)')'));
        return isRead && arguments.TryRead((byte)')') ? new(validity, modSeq, uids) : null;
    }

    /// <summary>
    /// Writes VANISHED (EARLIER). The store does not remember when it expunged a message. So if the mailbox has changed at all since the client's mod-sequence,
    /// the response also lists UIDs that were expunged earlier (RFC 7162 5.1).
    /// </summary>
    public static void WriteVanished(ImapSession session, ImapSequenceSet? uids, ulong since)
    {
        var selected = session.Selected!;
        var (messages, largest) = (selected.Messages, selected.Seen.UidNext - 1);
        if (since >= selected.ToldModSeq || largest == 0)
        {
            return;
        }

        var text = new StringBuilder();
        foreach (var range in uids?.Ranges(largest) ?? [(1, largest)])
        {
            var last = Math.Min(range.Last, largest);
            for (var (index, next) = (messages.FirstAtLeast(range.First), (long)range.First); next <= last; index++)
            {
                var present = index < messages.Length ? Math.Min(messages[index].Uid, last + 1L) : last + 1L;
                _ = present == next ? text : text.Append(CultureInfo.InvariantCulture, $",{next}");
                _ = present <= next + 1 ? text : text.Append(CultureInfo.InvariantCulture, $":{present - 1}");
                next = present + 1;
            }
        }

        session.Client.Write(text.Length == 0 ? "" : $"* VANISHED (EARLIER) {text.Remove(0, 1)}\r\n");
    }

    public async ValueTask WriteAsync(ImapSession session)
    {
        var selected = session.Selected!;
        if (UidValidity != selected.Seen.UidValidity || ModSeq >= selected.ToldModSeq)
        {
            return;
        }

        WriteVanished(session, Uids, ModSeq);
        var writer = new FetchWriter(session, [FetchParser.Uid, FetchParser.Flags, FetchParser.ModSeq]);
        foreach (var (first, end) in Uids is null ? [(0, selected.Count)] : selected.IndexRanges(Uids, byUid: true))
        {
            foreach (var index in Enumerable.Range(first, end - first).Where(index => selected[index].ModSeq > ModSeq))
            {
                await writer.WriteAsync(index, changed: false);
            }
        }
    }
}
