using MailProxy.Routing.Rules;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Http.Users;

/// <summary>
/// A user's HTTP request or WebSocket that a store is serving. Any thread may use it, also after its end. It copies what it
/// tells, because an <see cref="HttpContext"/> is not thread-safe, and serves the connection's next request afterwards.
/// </summary>
/// <param name="started">The time at which the request was sent to the store, as a timestamp of the time provider.</param>
internal sealed class RunningRequest(HttpContext context, DirectoryUser user, RouteDecision route, long started)
{
    private readonly Lock _gate = new();
    private readonly IPAddress? _address = context.Connection.RemoteIpAddress;
    private readonly int _port = context.Connection.RemotePort;
    private readonly bool _isHttps = context.Request.IsHttps;
    private readonly string _phase = IsWebSocket(context) ? "WebSocket" : context.Request.Method;
    private readonly long _length = context.Request.ContentLength ?? 0;
    private readonly CancellationToken _aborted = context.RequestAborted;
    private IHttpRequestLifetimeFeature? _lifetime = context.Features.Get<IHttpRequestLifetimeFeature>();

    public string Id { get; } = context.TraceIdentifier;

    public string User => user.Name;

    /// <summary>Aborts the request. Returns false if it has finished already.</summary>
    public bool TryAbort()
    {
        lock (_gate)
        {
            if (_lifetime is null)
            {
                return false;
            }

            _lifetime.Abort();
            return true;
        }
    }

    /// <summary>Call this before the connection goes on to its next request, which can be another user's.</summary>
    public void Finish()
    {
        lock (_gate)
        {
            _lifetime = null;
        }
    }

    /// <summary>Returns true if a change of the routes has moved the user away from the store or server that serves this request.</summary>
    public bool IsMovedBy(RouteChange change, IRouter router) =>
        change.Concerns(User) && change.ConcernsPlace(route.Place) && RouteDrift.HasMoved(router.Route(User, user.Home), route);

    public AdminSession Describe(TimeProvider time)
    {
        var client = _address is null ? null : new IPEndPoint(_address, _port).ToString();
        var seconds = Math.Round(time.GetElapsedTime(started).TotalSeconds, 3);
        return new AdminSession(
            Id, _isHttps ? "https" : "http", _phase, seconds, client, User, route.StoreId, route.Detail,
            _isHttps ? "yes" : "none", _length, 0, 0, _aborted.IsCancellationRequested);
    }

    // RFC 8441 5 for HTTP/2, and RFC 6455 4.1. HttpContext.WebSockets needs a middleware that a proxy does not have.
    private static bool IsWebSocket(HttpContext context)
    {
        var protocol = context.Features.Get<IHttpExtendedConnectFeature>()?.Protocol ?? context.Request.Headers.Upgrade.ToString();
        return protocol.Equals("websocket", StringComparison.OrdinalIgnoreCase);
    }
}
