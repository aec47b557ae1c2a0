using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Search;

/// <summary>SEARCH and UID SEARCH (RFC 9051 6.4.4), with ESEARCH (RFC 4731).</summary>
internal static class SearchCommand
{
    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        var parser = new SearchParser(session.Selected!);
        if (parser.TryRead(command.Arguments.Span) is not { } request)
        {
            return parser.Refusal(command.Verb);
        }

        if (request.Return is { WantsUpdates: true } && session.Selected!.Contexts.Exists(context => context.Tag == session.Tag))
        {
            return ImapReply.Bad("A search with this tag is being updated. Use another tag.");
        }

        var byUid = MessageSet.IsByUid(command);
        session.Selected!.HasMissedMessage = false;
        var found = await FindAsync(session, request);
        session.Client.Write(SearchReturn.Describe(session, "SEARCH", request, found, byUid));
        if (request.Return is { WantsUpdates: true })
        {
            SearchContext.Begin(session, request.Key, found, byUid);
        }

        // A message that another session has expunged cannot be read, so it may be missing from the result (RFC 5530 3).
        return ImapReply.Done(command.Verb, !byUid && session.Selected.HasMissedMessage);
    }

    /// <summary>Returns the indexes of the messages that match, in ascending order.</summary>
    public static ValueTask<List<int>> FindAsync(ImapSession session, SearchRequest request)
    {
        if (request.UsesModSeq)
        {
            session.UseCondstore();
        }

        return SearchWindow.FindAsync(session, request.Key);
    }
}

/// <param name="Return">The results that the client asks for with RETURN, or null if it wants a plain response.</param>
/// <param name="UsesModSeq">True if the client searched for a MODSEQ, so that the response includes the highest mod-sequence.</param>
internal sealed record SearchRequest(SearchKey Key, SearchReturn? Return, bool UsesModSeq);
