using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Search;

/// <summary>
/// Reads the arguments of SEARCH (RFC 9051 9):
/// <code>
/// search     = [SP "RETURN" SP "(" options ")"] [SP "CHARSET" SP charset] 1*(SP search-key)
/// search-key = flag / date / text / size / set / "(" search-key *(SP search-key) ")"
///              / "NOT" SP search-key / "OR" SP search-key SP search-key
/// </code>
/// </summary>
/// <param name="selected">The selected mailbox, which decides the meaning of <c>*</c> in message sets.</param>
internal sealed class SearchParser(SelectedMailbox selected)
{
    private int _keys;
    private int _textKeys;
    private bool _usesModSeq;
    private string? _charset;
    private bool _isUnknownCharset;

    /// <summary>Reads the arguments of SEARCH. Returns null if the arguments are malformed.</summary>
    public SearchRequest? TryRead(ReadOnlySpan<byte> octets)
    {
        var arguments = new ImapArgumentReader(octets);
        return SearchReturn.TryRead(ref arguments, out var wanted)
            ? TryReadRest(ref arguments, wanted, hasCharset: arguments.TryReadWord("CHARSET") && arguments.TryReadSpace()) : null;
    }

    /// <summary>Reads <c>[charset SP] search-key *(SP search-key)</c> up to the command's end.</summary>
    public SearchRequest? TryReadRest(ref ImapArgumentReader arguments, SearchReturn? wanted, bool hasCharset) =>
        (!hasCharset || TryReadCharset(ref arguments)) && ReadKeys(ref arguments) is { } key && arguments.AtEnd ? new(key, wanted, _usesModSeq) : null;

    /// <summary>Returns the reply to a command that could not be parsed.</summary>
    public ImapReply Refusal(string verb) =>
        _isUnknownCharset ? ImapReply.No("[BADCHARSET (US-ASCII UTF-8)] Unknown charset.") : ImapReply.Bad($"{verb}: invalid or unknown search key.");

    private static bool Contains(List<(uint First, uint Last)> ranges, uint uid)
    {
        var found = ranges.BinarySearch((uid, uint.MaxValue));
        return found >= 0 || (~found > 0 && ranges[~found - 1].Last >= uid);
    }

    private bool TryReadCharset(ref ImapArgumentReader arguments)
    {
        if (!arguments.TryReadAstring(out var charset) || !arguments.TryReadSpace())
        {
            return false;
        }

        _charset = Encoding.Latin1.GetString(charset);
        _isUnknownCharset = MimeCharsets.Find(_charset) is null;
        return !_isUnknownCharset;
    }

    // Sequence numbers are converted to UIDs when the command is parsed (RFC 5267 4.3). So a set of sequence numbers never matches a message that arrives
    // later. A set of UIDs can match such a message.
    private SearchKey InSet(ImapSequenceSet set, bool byUid)
    {
        List<(uint, uint)> present = [.. selected.IndexRanges(set, byUid).Select(range => (selected[range.First].Uid, selected[range.End - 1].Uid))];
        List<(uint, uint)> later = byUid ? [.. set.Ranges(uint.MaxValue)] : [];
        var next = selected.Seen.UidNext;
        return SearchKey.OnEntry(target => Contains(target.Entry.Uid < next ? present : later, target.Entry.Uid));
    }

    // The keys that still wait for operands are kept in a list, because a chain of ORs may be deeper than the thread's stack allows.
    private SearchKey? ReadKeys(ref ImapArgumentReader arguments)
    {
        Stack<(Junction Kind, List<SearchKey> Operands)> open = new([(Junction.And, [])]);
        while (true)
        {
            var kind = arguments.TryRead((byte)'(') ? Junction.And
                : arguments.TryReadWord("OR") ? Junction.Or : arguments.TryReadWord("NOT") ? Junction.Not : Junction.None;
            if (kind != Junction.None)
            {
                open.Push((kind, []));
            }
            else if (ReadKey(ref arguments) is not { } key)
            {
                return null;
            }
            else if (Complete(ref arguments, open, key) is { } whole)
            {
                return whole;
            }

            if (kind != Junction.And && !arguments.TryReadSpace())
            {
                return null;
            }
        }
    }

    // Gives a key to the one that waits for it. If that one is now complete, it is passed on in turn. Returns the whole condition at the command's end.
    private static SearchKey? Complete(ref ImapArgumentReader arguments, Stack<(Junction Kind, List<SearchKey> Operands)> open, SearchKey key)
    {
        while (open.TryPeek(out var waiting))
        {
            waiting.Operands.Add(key);
            var isComplete = waiting.Kind switch
            {
                Junction.Not => true,
                Junction.Or => waiting.Operands.Count == 2,
                _ => open.Count == 1 ? arguments.AtEnd : arguments.TryRead((byte)')'),
            };
            if (!isComplete)
            {
                return null;
            }

            open.Pop();
            key = waiting.Kind == Junction.Not ? SearchKey.Not(key)
                : waiting.Kind == Junction.Or ? SearchKey.Or(waiting.Operands) : SearchKey.And(waiting.Operands);
            CommandLimit.SearchDepth.Check(key.Depth);
        }

        return key;
    }

    private SearchKey? ReadKey(ref ImapArgumentReader arguments)
    {
        CommandLimit.SearchKeys.Check(++_keys);
        if (ImapSequenceSet.TryRead(ref arguments, MessageSet.RangeLimit, out var set))
        {
            return InSet(set, byUid: false);
        }

        if (!arguments.TryReadAtom(out var atom))
        {
            return null;
        }

        var name = Encoding.ASCII.GetString(atom).ToUpperInvariant();
        CommandLimit.TextKeys.Check(name is "BODY" or "TEXT" ? ++_textKeys : 0);
        return SearchFlagKeys.Find(name) ?? (name switch
        {
            "UID" => arguments.TryReadSpace() && ImapSequenceSet.TryRead(ref arguments, MessageSet.RangeLimit, out set) ? InSet(set, byUid: true) : null,
            "MODSEQ" => ReadModSeq(ref arguments),
            _ => ReadArgument(ref arguments, name),
        });
    }

    // "MODSEQ" [SP entry-name SP entry-type] SP mod-sequence (RFC 7162 3.1.5). The entry name is ignored: it selects the mod-sequence of a single flag, which
    // this store does not keep.
    private SearchKey? ReadModSeq(ref ImapArgumentReader arguments)
    {
        _usesModSeq = true;
        if (!arguments.TryReadSpace())
        {
            return null;
        }

        if (arguments.TryReadString(out _) && !(arguments.TryReadSpace() && arguments.TryReadAtom(out _) && arguments.TryReadSpace()))
        {
            return null;
        }

        return arguments.TryReadNumber(out ulong least) ? SearchKey.OnEntry(target => target.Entry.ModSeq >= least) : null;
    }

    private SearchKey? ReadArgument(ref ImapArgumentReader arguments, string name)
    {
        if (!arguments.TryReadSpace())
        {
            return null;
        }

        switch (name)
        {
            case "LARGER":
                return arguments.TryReadNumber(out ulong floor) ? SearchKey.OnEntry(target => (ulong)target.Entry.Size > floor) : null;
            case "SMALLER":
                return arguments.TryReadNumber(out ulong ceiling) ? SearchKey.OnEntry(target => (ulong)target.Entry.Size < ceiling) : null;
            case "KEYWORD" or "UNKEYWORD":
                return arguments.TryReadAtom(out var keyword) ? SearchFlagKeys.Keyword(Encoding.ASCII.GetString(keyword), name == "KEYWORD") : null;
            case "BEFORE" or "ON" or "SINCE" or "SENTBEFORE" or "SENTON" or "SENTSINCE" or "SAVEDBEFORE" or "SAVEDON" or "SAVEDSINCE":
                return ImapDate.TryReadDate(ref arguments, out var date) ? SearchDateKeys.Of(name, date) : null;
            case "EMAILID" or "THREADID":
                var id = arguments.TryReadAtom(out var atom) ? Encoding.ASCII.GetString(atom) : null;
                return id is null ? null : new(2, target => ValueTask.FromResult(name == "EMAILID" && ObjectIds.Matches(id, selected.Mailbox, target.Entry)));
            case "HEADER":
                return arguments.TryReadAstring(out var field) && arguments.TryReadSpace() && arguments.TryReadAstring(out var value)
                    ? SearchTextKeys.Header(Encoding.Latin1.GetString(field), MimeCharsets.Decode(value, _charset))
                    : null;
            default:
                return SearchTextKeys.IsText(name) && arguments.TryReadAstring(out var text)
                    ? SearchTextKeys.Of(name, MimeCharsets.Decode(text, _charset)) : null;
        }
    }
}
