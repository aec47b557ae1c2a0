using MailProxy.Http;

namespace MailProxy.Operations.Sessions;

internal static class SessionSearch
{
    /// <summary>Maximum number of sessions that a node sends in one page.</summary>
    private const int Page = 1_000;

    /// <summary>Reads the sessions of a node page by page, up to a limit. The result also tells how many sessions the node has.</summary>
    public static async Task<AdminAnswer<AdminSessionPage>> ReadAsync(
        AdminClient client, Uri node, SessionsRequest request, CancellationToken cancellationToken)
    {
        var (user, limit) = (request.User?.ToLowerInvariant(), request.Limit);
        var sessions = new List<AdminSession>();
        string? after = null;
        while (true)
        {
            var count = Math.Min(Page, limit - sessions.Count);
            var query = new SessionsQuery($"{count}", user, after, request.Store, request.Client, request.Protocol);
            var answer = await ProxyRequests.Sessions.SendAsync(client, node, query, cancellationToken);
            if (answer.Value is not { } page)
            {
                return answer;
            }

            sessions.AddRange(page.Sessions);
            after = page.Next;
            if (after is null || sessions.Count >= limit)
            {
                return new AdminAnswer<AdminSessionPage>(page with { Sessions = sessions }, null);
            }
        }
    }
}
