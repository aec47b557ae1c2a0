using MailProxy.Http.Hosting;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>Reads from the status of a response what the store thinks of a password that the directory has not checked.</summary>
internal static class StoreVerdict
{
    // A request may wait for news for an hour, but a refusal comes within seconds.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(18);

    /// <param name="refused">Is called if the password is wrong.</param>
    public static void Await(HttpContext context, IPendingVerdict? pending, TimeProvider time, Action refused)
    {
        // A store may read the whole body before it refuses, and the client decides how long that takes.
        var never = Timeout.InfiniteTimeSpan;
        var limit = Uploads.IsStreamed(context) ? null : time.CreateTimer(_ => pending?.Dispose(), null, Patience, never);
        context.Response.OnStarting(() =>
        {
            Judge(context, pending, refused);
            return Task.CompletedTask;
        });
        context.Response.OnCompleted(() =>
        {
            // This counts only if there was no verdict.
            pending?.Abandoned();
            limit?.Dispose();
            return Task.CompletedTask;
        });
    }

    // No status proves the password, because a store may serve a path to anybody. A guesser could then clear the count.
    private static void Judge(HttpContext context, IPendingVerdict? pending, Action refused)
    {
        var status = context.Response.StatusCode;
        var hasBadBody = context.GetForwarderErrorFeature()?.Error == ForwarderError.RequestBodyClient;
        if (status == StatusCodes.Status401Unauthorized)
        {
            pending?.Refused();
            refused();
        }
        else if (context.RequestAborted.IsCancellationRequested || hasBadBody)
        {
            pending?.Abandoned();
        }
        else
        {
            pending?.Dispose();
        }

        // The budget needs no proof. Without this, a site's WebSockets and downloads would all count as connections without a login.
        if (status is StatusCodes.Status101SwitchingProtocols or (>= StatusCodes.Status200OK and < StatusCodes.Status300MultipleChoices))
        {
            PreLoginHttp.LoggedIn(context);
        }
    }
}
