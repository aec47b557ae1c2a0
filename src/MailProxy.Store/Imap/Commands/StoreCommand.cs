namespace MailProxy.Store.Imap.Commands;

/// <summary>
/// STORE, which changes the flags of messages (RFC 9051 6.4.6, RFC 7162 3.1.3):
/// <code>
/// STORE set [SP "(UNCHANGEDSINCE" SP mod-sequence ")"] SP ["+" / "-"] "FLAGS" [".SILENT"] SP flags
/// </code>
/// </summary>
internal static class StoreCommand
{
    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        if (!TryRead(command, out var request))
        {
            return ImapReply.Bad($"{command.Verb} takes a set of messages, FLAGS, +FLAGS or -FLAGS, and flags.");
        }

        var selected = session.Selected!;
        if (selected.IsReadOnly)
        {
            return ImapReply.ReadOnly;
        }

        if (request.UnchangedSince is not null)
        {
            session.UseCondstore();
        }

        var byUid = MessageSet.IsByUid(command);
        var indexes = selected.Resolve(request.Set, byUid);
        var uids = indexes.ConvertAll(index => selected[index].Uid);
        var before = indexes.ConvertAll(index => selected[index]);
        var unchanged = uids.Count == 0
            ? []
            : await selected.Mailbox.StoreFlagsAsync(
                uids, request.Change, request.Flags, request.Keywords, request.UnchangedSince, session.Client.Disconnected);
        var isGone = await AnswerAsync(session, request, indexes, before, [.. unchanged], byUid);
        if (unchanged.Count > 0)
        {
            var modified = unchanged.Select(uid => byUid ? uid : (uint)selected.IndexOf(uid) + 1).Order();
            return ImapReply.Ok($"[MODIFIED {ImapSequenceSet.Format(modified)}] {command.Verb}: some messages had been changed by another session.");
        }

        return ImapReply.Done(command.Verb, isGone && !byUid);
    }

    // Sends FETCH responses with the new flags. Returns true if one of the messages no longer exists. With .SILENT, responses are needed only for messages that
    // another session has changed as well. But a CONDSTORE client always gets every response, because it needs the new mod-sequences (RFC 7162 3.1.3).
    private static async ValueTask<bool> AnswerAsync(
        ImapSession session, Request request, List<int> indexes, List<MessageEntry> before, HashSet<uint> unchanged, bool byUid)
    {
        var selected = session.Selected!;
        var there = indexes.ConvertAll(selected.Refresh);
        selected.WriteKeywords(session.Client);
        for (var i = 0; i < indexes.Count; i++)
        {
            if (!there[i])
            {
                continue;
            }

            var now = selected[indexes[i]];
            var isExpected = request.IsSilent && !unchanged.Contains(now.Uid) && request.Explains(before[i], now);
            if (!isExpected || session.IsCondstore)
            {
                session.Client.Write(string.Concat(
                    string.Create(CultureInfo.InvariantCulture, $"* {indexes[i] + 1} FETCH ("),
                    string.Join(' ', Items(session, now, byUid, isExpected)),
                    ")\r\n"));
                await session.Client.FlushIfFullAsync();
            }
        }

        return there.Contains(false);
    }

    private static IEnumerable<string> Items(ImapSession session, MessageEntry message, bool byUid, bool isSilent)
    {
        if (byUid || session.IsCondstore)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"UID {message.Uid}");
        }

        if (!isSilent)
        {
            yield return $"FLAGS ({session.Selected!.Flags(message)})";
        }

        if (session.IsCondstore)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"MODSEQ ({message.ModSeq})");
        }
    }

    private static bool TryRead(ImapCommand command, out Request request)
    {
        request = null!;
        ulong? unchangedSince = null;
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!MessageSet.TryReadFirst(ref arguments, out var set)
            || (arguments.IsNext((byte)'(') && !(arguments.TryReadModifier("UNCHANGEDSINCE", out unchangedSince) && arguments.TryReadSpace()))
            || !arguments.TryReadAtom(out var atom) || !arguments.TryReadSpace() || !FlagText.TryReadStoreFlags(ref arguments, out var flags, out var keywords)
            || !arguments.AtEnd)
        {
            return false;
        }

        var item = Encoding.ASCII.GetString(atom).ToUpperInvariant();
        var isSilent = item.EndsWith(".SILENT", StringComparison.Ordinal);
        FlagChange? change = (isSilent ? item[..^".SILENT".Length] : item) switch
        {
            "FLAGS" => FlagChange.Replace,
            "+FLAGS" => FlagChange.Add,
            "-FLAGS" => FlagChange.Remove,
            _ => null,
        };
        request = new(set, change ?? default, isSilent, flags, keywords, unchangedSince);
        return change is not null;
    }

    private sealed record Request(ImapSequenceSet Set, FlagChange Change, bool IsSilent, MessageFlags Flags, List<string> Keywords, ulong? UnchangedSince)
    {
        /// <summary>True if the new flags are exactly those that this STORE sets, so that the client already knows them.</summary>
        public bool Explains(MessageEntry before, MessageEntry now)
        {
            var (flags, keywords) = Change switch
            {
                FlagChange.Add => (before.Flags | Flags, before.Keywords.Union(Keywords, StringComparer.OrdinalIgnoreCase)),
                FlagChange.Remove => (before.Flags & ~Flags, before.Keywords.Except(Keywords, StringComparer.OrdinalIgnoreCase)),
                _ => (Flags, Keywords),
            };
            return now.Flags == flags && keywords.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(now.Keywords);
        }
    }
}
