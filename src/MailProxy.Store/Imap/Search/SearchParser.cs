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
    // The maximum depth of nested conditions. The limit protects the stack, because both the parser and the search call themselves for each level.
    private const int DepthLimit = 50;

    // The maximum number of conditions in one SEARCH. No search that a person writes has this many.
    private const int KeyLimit = 2_000;

    private int _keys;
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
        (!hasCharset || TryReadCharset(ref arguments)) && ReadKeys(ref arguments, 0) is { } key && arguments.AtEnd ? new(key, wanted, _usesModSeq) : null;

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

    private SearchKey? ReadKeys(ref ImapArgumentReader arguments, int depth)
    {
        var keys = new List<SearchKey>();
        do
        {
            if (ReadKey(ref arguments, depth) is not { } key)
            {
                return null;
            }

            keys.Add(key);
        }
        while (arguments.TryReadSpace());
        return SearchKey.And(keys);
    }

    private SearchKey? ReadKey(ref ImapArgumentReader arguments, int depth)
    {
        if (depth > DepthLimit || ++_keys > KeyLimit)
        {
            return null;
        }

        if (arguments.TryRead((byte)'('))
        {
            var inner = ReadKeys(ref arguments, depth + 1);
            return arguments.TryRead((byte)')') ? inner : null;
        }

        if (ImapSequenceSet.TryRead(ref arguments, MessageSet.RangeLimit, out var set))
        {
            return InSet(set, byUid: false);
        }

        if (!arguments.TryReadAtom(out var atom))
        {
            return null;
        }

        var name = Encoding.ASCII.GetString(atom).ToUpperInvariant();
        return SearchFlagKeys.Find(name) ?? (name switch
        {
            "NOT" => arguments.TryReadSpace() && ReadKey(ref arguments, depth + 1) is { } key ? SearchKey.Not(key) : null,
            "OR" => arguments.TryReadSpace() && ReadKey(ref arguments, depth + 1) is { } one && arguments.TryReadSpace()
                && ReadKey(ref arguments, depth + 1) is { } other
                ? SearchKey.Or(one, other)
                : null,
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
