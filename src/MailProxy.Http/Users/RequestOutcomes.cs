using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>Gives each request its outcome, for <c>status</c>.</summary>
/// <param name="ended">Null if nobody asks.</param>
internal sealed class RequestOutcomes(Action<RequestEnd>? ended)
{
    public void Tell(HttpContext context, RequestOutcome outcome, string? user = null, string? store = null) =>
        ended?.Invoke(new(outcome, context.Connection.RemoteIpAddress, user, store, context.Response.StatusCode));

    /// <summary>For a request that was answered before its user was routed.</summary>
    public void NotAdmitted(HttpContext context)
    {
        // Clients first ask without credentials (RFC 9110 11.3), and a browser is sent to the sign-in page.
        if (context.Request.Headers.Authorization.Count == 0 && context.Response.StatusCode != StatusCodes.Status503ServiceUnavailable)
        {
            return;
        }

        Tell(context, context.Response.StatusCode switch
        {
            StatusCodes.Status401Unauthorized => RequestOutcome.BadCredentials,
            StatusCodes.Status429TooManyRequests => RequestOutcome.Throttled,
            StatusCodes.Status503ServiceUnavailable => RequestOutcome.DirectoryUnavailable,
            _ => RequestOutcome.Refused,
        });
    }

    /// <summary>For a request that has a store. Other refusals than these, such as 412, belong to WebDAV's and JMAP's ordinary work.</summary>
    public void Routed(HttpContext context, string user, string? store)
    {
        var outcome = context.Response.StatusCode switch
        {
            _ when context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted => RequestOutcome.Unanswered,
            _ when context.GetForwarderErrorFeature()?.Error == ForwarderError.ResponseBodyDestination => RequestOutcome.StoreFailed,
            StatusCodes.Status401Unauthorized => RequestOutcome.BadCredentials,
            StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound or >= StatusCodes.Status500InternalServerError => RequestOutcome.StoreFailed,
            _ => RequestOutcome.Served,
        };

        // With 401, the store has checked the password, so the name proves nothing.
        Tell(context, outcome, outcome == RequestOutcome.BadCredentials ? null : user, store);
    }

    /// <param name="useTls">Adds TLS, which must call <see cref="NoteHello"/>.</param>
    public void AroundTls(ListenOptions listen, Action useTls)
    {
        listen.Use(next => async connection =>
        {
            await next(connection);
            if (connection.Features.Get<OpenHandshake>() is not null)
            {
                ended?.Invoke(new(RequestOutcome.TlsFailed, (connection.RemoteEndPoint as IPEndPoint)?.Address, null, null, 0));
            }
        });
        useTls();
        listen.Use(next => connection =>
        {
            connection.Features.Set<OpenHandshake>(null);
            return next(connection);
        });
    }

    public static void NoteHello(ConnectionContext connection) => connection.Features.Set(OpenHandshake.Mark);

    private sealed class OpenHandshake
    {
        public static OpenHandshake Mark { get; } = new();
    }
}
