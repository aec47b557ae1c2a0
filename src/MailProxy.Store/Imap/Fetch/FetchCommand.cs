using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Fetch;

/// <summary>FETCH and UID FETCH (RFC 9051 6.4.5, 6.4.9).</summary>
internal static class FetchCommand
{
    // The number of messages that are marked as \Seen in one change. A larger number saves writes. But if the client disconnects, more messages are marked
    // although the client never got them.
    private const int SeenBatch = 64;

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (FetchParser.TryRead(command.Arguments.Span) is not { } request)
        {
            return ImapReply.Bad($"{command.Verb} takes a set of messages and the items to fetch.");
        }

        var selected = session.Selected!;
        var byUid = MessageSet.IsByUid(command);
        if ((request.WantsVanished && !(byUid && session.IsQresync && request.ChangedSince is not null)) || (request.Partial is not null && !byUid))
        {
            return ImapReply.Bad("VANISHED and PARTIAL need UID FETCH. VANISHED also needs CHANGEDSINCE and ENABLE QRESYNC.");
        }

        var items = Items(request, byUid);
        if (items.Exists(item => item.Kind == FetchItemKind.ModSeq))
        {
            session.UseCondstore();
        }

        var indexes = selected.Resolve(request.Set, byUid);
        indexes = request.Partial?.Cut(indexes) ?? indexes;
        if (request.ChangedSince is { } since)
        {
            if (request.WantsVanished)
            {
                Resync.WriteVanished(session, request.Set, since);
            }

            indexes.RemoveAll(index => selected[index].ModSeq <= since);
        }

        var marksSeen = !selected.IsReadOnly && items.Exists(item => item.SetsSeen);
        var writer = new FetchWriter(session, items);
        var isGone = false;
        foreach (var batch in indexes.Chunk(SeenBatch))
        {
            var marked = marksSeen ? await MarkSeenAsync(session, batch) : [];
            selected.WriteKeywords(session.Client);
            foreach (var index in batch)
            {
                isGone |= !await writer.WriteAsync(index, marked.Contains(index));
            }
        }

        return writer.Damaged.Count > 0 ? ImapReply.No(ImapReply.Corruption(writer.Damaged))
            : writer.HasUnknownEncoding ? ImapReply.No("[UNKNOWN-CTE] A part has an unknown transfer encoding.")
            : ImapReply.Done(command.Verb, isGone && !byUid);
    }

    private static List<FetchItem> Items(FetchRequest request, bool byUid)
    {
        var items = request.Items.ToList();
        if (byUid && !items.Exists(item => item.Kind == FetchItemKind.Uid))
        {
            items.Insert(0, FetchParser.Uid);
        }

        if (request.ChangedSince is not null && !items.Exists(item => item.Kind == FetchItemKind.ModSeq))
        {
            items.Add(FetchParser.ModSeq);
        }

        return items;
    }

    // Marks messages as \Seen. Returns the indexes of the messages whose flags changed, because the FETCH responses for them must include the flags.
    private static async ValueTask<HashSet<int>> MarkSeenAsync(ImapSession session, int[] batch)
    {
        var selected = session.Selected!;
        var unseen = batch.Where(index => !selected[index].Flags.HasFlag(MessageFlags.Seen)).ToHashSet();
        if (unseen.Count > 0)
        {
            try
            {
                await selected.Mailbox.StoreFlagsAsync(
                    [.. unseen.Order().Select(index => selected[index].Uid)], FlagChange.Add, MessageFlags.Seen, [], null, session.Client.Disconnected);
            }
            catch (StoreFaultException fault) when (fault.Kind is StoreFaultKind.DiskFull or StoreFaultKind.Failed)
            {
                // The failure is ignored and the messages stay unseen, so that clients can read mail even while the disk is full.
                return [];
            }

            unseen.RemoveWhere(index => !selected.Refresh(index));
        }

        return unseen;
    }
}

/// <param name="ChangedSince">Only messages with a higher mod-sequence are fetched (RFC 7162 3.1.4.1). If this value is null, all messages are fetched.</param>
internal sealed record FetchRequest(
    ImapSequenceSet Set, IReadOnlyList<FetchItem> Items, ulong? ChangedSince = null, bool WantsVanished = false, PartialRange? Partial = null);
