using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Search;

namespace MailProxy.Store.Imap.Sort;

/// <summary>
/// SORT and UID SORT (RFC 5256), with ESORT (RFC 5267 3):
/// <code>
/// SORT ["RETURN" SP "(" options ")" SP] "(" ["REVERSE" SP] key *(SP ["REVERSE" SP] key) ")" SP charset 1*(SP search-key)
/// </code>
/// </summary>
internal static class SortCommand
{
    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        var parser = new SearchParser(session.Selected!);
        List<(string Name, int Sign)> keys = [];
        if (TryRead(parser, command, keys) is not { } request || request.Return is { WantsUpdates: true })
        {
            return parser.Refusal(command.Verb);
        }

        var found = await SearchCommand.FindAsync(session, request);
        var comparisons = keys.ConvertAll(key => SortValues.Read(session, found, key.Name));
        List<int> order = [.. Enumerable.Range(0, found.Count)];
        order.Sort((one, other) =>
        {
            for (var i = 0; i < keys.Count; i++)
            {
                if (comparisons[i](one, other) is not 0 and var result)
                {
                    return keys[i].Sign * Math.Sign(result);
                }
            }

            // Messages with equal keys stay in mailbox order, even with REVERSE.
            return one - other;
        });
        session.Client.Write(SearchReturn.Describe(session, "SORT", request, order.ConvertAll(position => found[position]), MessageSet.IsByUid(command)));
        return ImapReply.Ok($"{command.Verb} completed.");
    }

    private static SearchRequest? TryRead(SearchParser parser, ImapCommand command, List<(string Name, int Sign)> keys)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!SearchReturn.TryRead(ref arguments, out var wanted) || !arguments.TryRead((byte)'('))
        {
            return null;
        }

        do
        {
            var sign = arguments.TryReadWord("REVERSE") && arguments.TryReadSpace() ? -1 : 1;
            var name = arguments.TryReadAtom(out var atom) ? Encoding.ASCII.GetString(atom).ToUpperInvariant() : "";
            if (!SortValues.IsKey(name))
            {
                return null;
            }

            // A repeated sort key is ignored, because it cannot change the order.
            keys.AddRange(keys.Exists(key => key.Name == name) ? [] : [(name, sign)]);
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')') && arguments.TryReadSpace() ? parser.TryReadRest(ref arguments, wanted, hasCharset: true) : null;
    }
}
