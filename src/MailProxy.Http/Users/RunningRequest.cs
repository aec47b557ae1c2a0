using MailProxy.Http.Admin;
using MailProxy.Routing.Rules;

namespace MailProxy.Http.Users;

/// <summary>A user's HTTP request or WebSocket that a store is serving.</summary>
/// <param name="started">The time at which the request was sent to the store, as a timestamp of the time provider.</param>
internal sealed class RunningRequest(HttpContext context, DirectoryUser user, RouteDecision route, long started)
{
    public string Id => context.TraceIdentifier;

    public string User => user.Name;

    /// <summary>Aborts the request.</summary>
    public void End() => context.Abort();

    /// <summary>Returns true if a change of the routes has moved the user away from the store or server that serves this request.</summary>
    public bool IsMovedBy(RouteChange change, IRouter router) =>
        change.Concerns(User) && change.ConcernsPlace(route.Place) && RouteDrift.HasMoved(router.Route(User, user.Home), route);

    public AdminSession Describe(TimeProvider time)
    {
        var (client, request) = (context.Connection, context.Request);
        var address = client.RemoteIpAddress is { } ip ? new IPEndPoint(ip, client.RemotePort).ToString() : null;
        return new AdminSession(
            Id, request.IsHttps ? "https" : "http", context.WebSockets.IsWebSocketRequest ? "WebSocket" : request.Method,
            Math.Round(time.GetElapsedTime(started).TotalSeconds, 3), address, User, route.StoreId, route.Detail,
            request.IsHttps ? "yes" : "none", request.ContentLength ?? 0, 0, 0, context.RequestAborted.IsCancellationRequested);
    }
}
