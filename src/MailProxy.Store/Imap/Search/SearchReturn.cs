using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Search;

/// <summary>The results that a client asks for with RETURN, and the ESEARCH response that has them (RFC 4731, RFC 5267, RFC 9394).</summary>
internal sealed class SearchReturn
{
    private static readonly string[] Known = ["MIN", "MAX", "ALL", "COUNT", "PARTIAL", "UPDATE", "CONTEXT"];

    private readonly List<string> _options = [];
    private PartialRange? _partial;

    public bool WantsUpdates { get; private set; }

    /// <summary>
    /// Reads <c>["RETURN" SP "(" options ")" SP]</c>. Without RETURN, <paramref name="wanted"/> is null: the client wants the plain response.
    /// </summary>
    public static bool TryRead(ref ImapArgumentReader arguments, out SearchReturn? wanted)
    {
        wanted = arguments.TryReadWord("RETURN") ? new() : null;
        return wanted is null || (arguments.TryReadSpace() && arguments.TryRead((byte)'(') && wanted.TryReadOptions(ref arguments)
            && arguments.TryRead((byte)')') && arguments.TryReadSpace());
    }

    /// <summary>Returns the response for messages in the given order.</summary>
    /// <param name="verb">SEARCH or SORT.</param>
    public static string Describe(ImapSession session, string verb, SearchRequest request, List<int> found, bool byUid)
    {
        var selected = session.Selected!;
        var text = new StringBuilder();
        if (request.Return is not { } wanted)
        {
            text.Append("* ").Append(verb);
            found.ForEach(index => text.Append(CultureInfo.InvariantCulture, $" {Number(index)}"));
            _ = request.UsesModSeq && found.Count > 0 ? text.Append(CultureInfo.InvariantCulture, $" (MODSEQ {found.Max(ModSeq)})") : text;
            return text.Append("\r\n").ToString();
        }

        // MODSEQ is the highest mod-sequence among the messages that the response lists or counts (RFC 4731 3.2).
        ulong highest = 0;
        text.Append(Head(session.Tag, byUid));
        foreach (var option in wanted._options)
        {
            var named = found.Count == 0 ? found : option == "MIN" ? found[..1] : option == "MAX" ? found[^1..]
                : option == "PARTIAL" ? wanted._partial!.Value.Cut(found) : found;
            highest = request.UsesModSeq && named.Count > 0 ? Math.Max(highest, named.Max(ModSeq)) : highest;
            var value = option == "COUNT" ? found.Count.ToString(CultureInfo.InvariantCulture) : ImapSequenceSet.Format(named.Select(Number));

            // If nothing was found, the response has no MIN, MAX or ALL (RFC 4731 3.1).
            text.Append(
                option == "PARTIAL" ? $" PARTIAL ({wanted._partial} {(value.Length == 0 ? "NIL" : value)})" : value.Length == 0 ? "" : $" {option} {value}");
        }

        return text.Append(highest == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $" MODSEQ {highest}")).Append("\r\n").ToString();

        uint Number(int index) => byUid ? selected[index].Uid : (uint)index + 1;

        ulong ModSeq(int index) => selected[index].ModSeq;
    }

    public static string Head(string tag, bool byUid) => $"* ESEARCH (TAG \"{tag}\"){(byUid ? " UID" : "")}";

    private bool TryReadOptions(ref ImapArgumentReader arguments)
    {
        while (arguments.TryReadAtom(out var atom))
        {
            var option = Encoding.ASCII.GetString(atom).ToUpperInvariant();
            if (!Known.Contains(option) || (option == "PARTIAL" && (_partial is not null || (_partial = PartialRange.TryRead(ref arguments)) is null)))
            {
                return false;
            }

            _options.AddRange(_options.Contains(option) ? [] : [option]);
            _ = arguments.TryReadSpace();
        }

        // CONTEXT is only a hint (RFC 5267 4.2). RETURN () means RETURN (ALL), according to RFC 4731 3.1.
        _options.Remove("CONTEXT");
        _options.AddRange(_options.Count == 0 ? ["ALL"] : []);
        WantsUpdates = _options.Remove("UPDATE");
        return _partial is null || !_options.Contains("ALL");
    }
}
