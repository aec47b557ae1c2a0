using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Search;
using static MailProxy.Store.Mime.MessageIds;

namespace MailProxy.Store.Imap.Sort;

/// <summary>THREAD and UID THREAD (RFC 5256): <c>THREAD algorithm SP charset 1*(SP search-key)</c>.</summary>
internal static class ThreadCommand
{
    // If a References field has more ids than this, the earlier ids are ignored. Mail programs shorten the field to about twenty ids.
    private const int ReferenceLimit = 100;

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        var parser = new SearchParser(session.Selected!);
        if (TryRead(parser, command, out var byReferences) is not { } request)
        {
            return parser.Refusal(command.Verb);
        }

        var found = await SearchCommand.FindAsync(session, request);
        var dates = SortValues.SentDates(session, found);
        var subjects = SortValues.FromEnvelopes(session, found, SortValues.Subject);
        List<ThreadNode> messages = [.. found.Select((index, position) => new ThreadNode
        {
            Number = MessageSet.IsByUid(command) ? session.Selected![index].Uid : (uint)index + 1,
            Sent = dates[position],
            Subject = subjects[position],
        })];
        var threads = byReferences ? await ByReferencesAsync(session, found, messages) : BySubject(messages);
        session.Client.Write(threads.Count == 0 ? "* THREAD\r\n" : $"* THREAD {ThreadNode.Describe(threads)}\r\n");
        return ImapReply.Ok($"{command.Verb} completed.");
    }

    private static List<ThreadNode> BySubject(List<ThreadNode> messages) =>
    [
        .. messages.OrderBy(message => message.Order).GroupBy(message => message.Subject.Text ?? "", StringComparer.Ordinal).Select(same =>
        {
            same.First().Children.AddRange(same.Skip(1));
            return same.First();
        }),
    ];

    private static async ValueTask<List<ThreadNode>> ByReferencesAsync(ImapSession session, List<int> found, List<ThreadNode> messages)
    {
        var threads = new ReferenceThreads();
        var done = 0;
        foreach (var window in SearchWindow.Split(session, found))
        {
            await using var target = new SearchTarget(window, session.Client.Disconnected);
            for (var position = 0; position < window.Indexes.Length; position++)
            {
                await target.MoveToAsync(position);
                var header = await HeaderAsync(session, target);
                var references = Ids(header, HeaderId.References).TakeLast(ReferenceLimit).ToList();
                threads.Add(
                    messages[done++], Ids(header, HeaderId.MessageId).FirstOrDefault(), references.Count > 0
                        ? references : Ids(header, HeaderId.InReplyTo).Take(1));
            }
        }

        return threads.Finish();
    }

    // A damaged message stays in the result, as one that refers to no other.
    private static async ValueTask<MimeHeader> HeaderAsync(ImapSession session, SearchTarget target)
    {
        try
        {
            return await target.HeaderAsync();
        }
        catch (DamagedContentException damage)
        {
            damage.Report(session.Logger, session.Mail!.User, session.Selected!.Mailbox.Name, target.Entry.Uid);
            return new();
        }
    }

    private static SearchRequest? TryRead(SearchParser parser, ImapCommand command, out bool byReferences)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        byReferences = arguments.TryReadWord("REFERENCES");
        return (byReferences || arguments.TryReadWord("ORDEREDSUBJECT")) && arguments.TryReadSpace()
            ? parser.TryReadRest(ref arguments, null, hasCharset: true) : null;
    }
}
