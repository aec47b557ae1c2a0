using MailProxy.Http.Users;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Symptoms;

namespace MailProxy.Operations.Watching;

/// <summary>Passes the outcomes of users' HTTP requests on to the watch of the mail listeners.</summary>
internal static class HttpOutcomes
{
    private const string Listener = "http";

    public static void Tell(SymptomWatch watch, RequestEnd end)
    {
        var client = end.Client is null ? null : new IPEndPoint(end.Client, 0);
        var attempt = new Attempt(AttemptKind.HttpRequest, Listener, client) { Name = end.User, Store = end.Store };
        if (CodeOf(end.Outcome) is { } code)
        {
            watch.Failed(attempt, code, end.Status == 0 ? $"from {end.Client}" : $"status {end.Status} for {end.User ?? $"{end.Client}"}");
        }
        else
        {
            watch.Succeeded(attempt);
        }
    }

    private static OutcomeCode? CodeOf(RequestOutcome outcome) => outcome switch
    {
        RequestOutcome.Served => null,
        RequestOutcome.TlsFailed => OutcomeCodes.Of(ProxyFailure.ClientTlsFailed),
        RequestOutcome.BadCredentials => OutcomeCodes.Of(ProxyFailure.BadCredentials),
        RequestOutcome.Throttled => OutcomeCodes.Of(ProxyFailure.Throttled),
        RequestOutcome.DirectoryUnavailable => OutcomeCodes.Of(ProxyFailure.DirectoryUnavailable),
        RequestOutcome.NoRoute => OutcomeCodes.Of(ProxyFailure.NoRoute),
        RequestOutcome.Held => OutcomeCodes.Of(ProxyFailure.UserHeld),
        RequestOutcome.StoreFailed => OutcomeCodes.StoreHttpError,
        RequestOutcome.Unanswered => OutcomeCodes.CommandUnanswered,
        _ => OutcomeCodes.HttpRefused,
    };
}
