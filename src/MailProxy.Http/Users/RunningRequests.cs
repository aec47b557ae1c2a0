using System.Collections.Concurrent;
using MailProxy.Routing.Rules;

namespace MailProxy.Http.Users;

/// <summary>The requests and WebSockets that stores are serving now. They end as soon as their user is moved to another store or server.</summary>
internal sealed class RunningRequests : IDisposable
{
    private readonly ConcurrentDictionary<RunningRequest, bool> _all = new();
    private readonly IRouter _router;
    private readonly TimeProvider _time;

    public RunningRequests(IRouter router, TimeProvider time)
    {
        (_router, _time) = (router, time);
        _router.Changed += EndMoved;
    }

    public int Count => _all.Count;

    /// <summary>Adds a request. The caller must remove it when it ends.</summary>
    public RunningRequest Add(HttpContext context, DirectoryUser user, RouteDecision route)
    {
        var request = new RunningRequest(context, user, route, _time.GetTimestamp());
        _all[request] = true;
        return request;
    }

    public void Remove(RunningRequest request)
    {
        _all.TryRemove(request, out _);
        request.Finish();
    }

    /// <param name="user">The user's name in the directory; null for the requests of all users.</param>
    public IReadOnlyList<AdminSession> List(string? user) =>
        [.. Of(user).Select(request => request.Describe(_time)).OrderBy(session => session.Id, StringComparer.Ordinal)];

    /// <summary>Ends all requests of a user, and returns their number.</summary>
    public int KickUser(string user) => End(Of(user));

    /// <summary>Ends all requests of the users who match, and returns their number.</summary>
    public int KickUsers(Func<string, bool> isMeant) => End(Of(null).Where(request => isMeant(request.User)));

    /// <summary>Ends the request with this id. Returns 0 if there is no such request, otherwise 1.</summary>
    public int Kick(string id) => End(Of(null).Where(request => request.Id == id));

    public void Dispose() => _router.Changed -= EndMoved;

    private static int End(IEnumerable<RunningRequest> requests) => requests.Count(request => request.TryAbort());

    private IEnumerable<RunningRequest> Of(string? user) => _all.Select(entry => entry.Key).Where(request => user is null || request.User == user);

    private void EndMoved(RouteChange change) => End(Of(null).Where(request => request.IsMovedBy(change, _router)));
}
