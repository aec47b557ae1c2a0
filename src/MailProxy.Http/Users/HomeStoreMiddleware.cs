using MailProxy.Http.Hosting;
using MailProxy.Routing.Rules;
using MailProxy.Transport.Connections;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>Authenticates the user and forwards the request to the user's store. If the store fails, the client gets 503.</summary>
internal sealed class HomeStoreMiddleware(
    HttpOptions options, CrossOrigin origins, UserAuthentication authentication, IRouter router, StoreHttpClientSettings stores, StoreForwarding forwarding,
    Uploads uploads, RunningRequests running, RequestMetrics metrics, RequestOutcomes outcomes, TimeProvider time, ILogger logger)
{
    // The Retry-After time for a user who is being moved to another store. Requests are refused for only some seconds, while the move copies the last changes.
    private static readonly TimeSpan RetryAfterHold = TimeSpan.FromSeconds(2);

    // Most stores restart within 10 seconds.
    private static readonly TimeSpan RetryAfterStore = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(5);

    private readonly ServedRequests _served = new(options);
    private readonly UserClaims _claims = stores.Claims ?? new(router);

    public Task InvokeAsync(HttpContext context) => metrics.IsOn ? MeasureAsync(context) : AnswerAsync(context);

    private async Task MeasureAsync(HttpContext context)
    {
        var started = time.GetTimestamp();
        try
        {
            await AnswerAsync(context);
        }
        finally
        {
            metrics.Answered(context, time.GetElapsedTime(started));
        }
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!_served.Contains(context.Request))
        {
            logger.LogDebug("HTTP: 404 for {Path} at {Host}: not in Http:Paths, or not in Http:Hosts", PathOf(target), context.Request.SentHost().Value);
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            outcomes.NotAdmitted(context);
            return;
        }

        if (ServedRequests.HasDots(target))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        if (origins.Answer(context))
        {
            return;
        }

        if (await AdmitAsync(context) is not { User: { } user } accepted)
        {
            outcomes.NotAdmitted(context);
            return;
        }

        for (var attempt = 0; attempt < UserClaims.MoveLimit; attempt++)
        {
            var decision = await router.WaitWhileHeldAsync(user.Name, user.Home, stores.Hold(), time, context.RequestAborted);
            if (decision.Outcome != RouteOutcome.Routed || !decision.Store!.Ports.ContainsKey(Routing.Catalog.StoreService.Http))
            {
                var outcome = decision.Outcome == RouteOutcome.Routed ? "store offers no http" : decision.Outcome.ToString();
                logger.LogWarning(
                    "HTTP {User}: no store: {Outcome}, {Store}, {Detail}", authentication.LoggedNameOf(accepted), outcome, decision.StoreId, decision.Detail);
                await Refusals.UnavailableAsync(context, decision.Outcome == RouteOutcome.Held ? RetryAfterHold : RetryAfterStore);
                outcomes.Tell(context, OutcomeOf(decision), user.Name, decision.StoreId);
                return;
            }

            var isCurrent = _claims.Take(user.Name, user.Home, decision, out var claim);
            try
            {
                if (isCurrent)
                {
                    await ServeAsync(context, target, accepted, decision);
                    outcomes.Routed(context, user.Name, decision.StoreId);
                    return;
                }
            }
            finally
            {
                _claims.End(claim);
            }
        }

        await Refusals.UnavailableAsync(context, RetryAfterHold);
        outcomes.Tell(context, RequestOutcome.Held, user.Name);
    }

    private static RequestOutcome OutcomeOf(RouteDecision unusable) => unusable switch
    {
        { Outcome: RouteOutcome.Held } => RequestOutcome.Held,
        { Store: null } => RequestOutcome.NoRoute,
        _ => RequestOutcome.StoreFailed,
    };

    // Returns null if the request needs no further answer.
    private async ValueTask<AuthenticationResult?> AdmitAsync(HttpContext context)
    {
        var accepted = await authentication.AuthenticateAsync(context);
        if (accepted is { User: not null, IsUnchecked: false })
        {
            PreLoginHttp.LoggedIn(context);
        }

        if (accepted is not { User: { } user } || !Uploads.HasBody(context))
        {
            return accepted;
        }

        var began = time.GetTimestamp();
        if (!await uploads.AdmitAsync(context, user.Name, RetryAfterStore))
        {
            logger.LogInformation(
                "HTTP {User}: not forwarded: the body is too large or incomplete, or the user has too many uploads at once",
                authentication.LoggedNameOf(accepted));
            return null;
        }

        // The user may have been locked, or have got another home, meanwhile.
        return time.GetElapsedTime(began) < LongWait ? accepted : await authentication.AuthenticateAsync(context);
    }

    private async Task ServeAsync(HttpContext context, string target, AuthenticationResult accepted, RouteDecision decision)
    {
        var started = time.GetTimestamp();
        var user = accepted.User!;
        var login = stores.Tokens?.Invoke(decision.Store!, user.Name) ?? StoreTokenAnswer.NotNeeded;
        using var token = login.Token;
        if (login is { IsNeeded: true, Token: null })
        {
            logger.LogError(
                "HTTP {User}: {Store} needs a token, but this proxy cannot sign any: set Stores:TokenKeyFile",
                authentication.LoggedNameOf(accepted), decision.StoreId);
            await Refusals.UnavailableAsync(context, RetryAfterStore);
            return;
        }

        var checkedBy = CredentialCheck.Of(accepted, isSentToStore: login.IsClients);
        if (checkedBy == CheckedBy.Nobody)
        {
            logger.LogError(
                "HTTP: {Problem}, because {Store} would not get it. {Advice}", CredentialCheck.NobodyChecks, decision.StoreId, CredentialCheck.Advice);
            await Refusals.UnavailableAsync(context, RetryAfterStore);
            return;
        }

        if (login.IsClients && context.Request.Headers.Authorization.Count == 0)
        {
            logger.LogError(
                "HTTP {User}: {Store} checks users' passwords itself, and the sign-in page passes none on: let the proxy log in by token, external or master",
                user.Name, decision.StoreId);
            await Refusals.UnavailableAsync(context, RetryAfterStore);
            return;
        }

        // Return to the connection's own thread. This method may have left that thread while it waited for the directory, or for a move of the user.
        var home = (IHomeThreadFeature?)context.Features[typeof(IHomeThreadFeature)];
        await (home?.ReturnAsync() ?? ValueTask.CompletedTask);
        var transformer = new StoreTransformer(options, checkedBy == CheckedBy.Directory ? user.Name : null, login, target);
        ForwarderError? error;
        var request = running.Add(context, user, decision);
        try
        {
            error = await forwarding.ForwardAsync(context, decision.Store!, user.Name, transformer, home);
        }
        finally
        {
            running.Remove(request);
        }

        var problem = transformer.BodyProblem is { } bodyProblem
            ? $", {ForwarderError.ResponseBodyDestination}: {bodyProblem}"
            : await AnswerFailureAsync(context, user, decision, error, transformer.Refusal);
        if (!logger.IsEnabled(LogLevel.Information))
        {
            return;
        }

        logger.LogInformation(
            "HTTP {User} -> {Store} ({Reason}: {Detail}) {Method} {Status} in {Milliseconds:0} ms: {Path} from {Client}{Problem}",
            authentication.LoggedNameOf(accepted), decision.StoreId, decision.Reason, decision.Detail, context.Request.Method, context.Response.StatusCode,
            time.GetElapsedTime(started).TotalMilliseconds, PathOf(target), context.Connection.RemoteIpAddress, problem);
    }

    // Handles a failure to forward the request. Returns a note to append to the request's log line, or an empty text if there is nothing to add.
    private async ValueTask<string> AnswerFailureAsync(HttpContext context, DirectoryUser user, RouteDecision decision, ForwarderError? error, string? refusal)
    {
        if (refusal is not null)
        {
            logger.LogError("HTTP {User}: {Store} refused our login: {Why}", user.Name, decision.StoreId, refusal);
            context.Response.Clear();
            await Refusals.UnavailableAsync(context, RetryAfterStore);
            return "";
        }

        if (error == ForwarderError.None || context.RequestAborted.IsCancellationRequested)
        {
            return error == ForwarderError.None ? "" : ", broken off";
        }

        var isStores = error is null or ForwarderError.Request or ForwarderError.RequestTimedOut or ForwarderError.NoAvailableDestinations
            or ForwarderError.RequestBodyDestination;
        var exception = context.GetForwarderErrorFeature()?.Exception;
        if (isStores)
        {
            logger.LogWarning(
                "HTTP: {Store} failed: {Error}: {Problem}", decision.StoreId, error ?? ForwarderError.NoAvailableDestinations,
                exception?.Message ?? "none of its addresses can be used");
            if (!context.Response.HasStarted)
            {
                context.Response.Clear();
                await Refusals.UnavailableAsync(context, RetryAfterStore);
            }
        }

        return $", {error?.ToString() ?? "no address"}: {exception?.Message}";
    }

    // Returns the path for the log, without the query, which may contain secrets. The client has encoded all characters that are not ASCII.
    private static string PathOf(string target)
    {
        var path = target.Split('?')[0];
        return path.Length > 200 ? path[..200] + "..." : path;
    }
}
