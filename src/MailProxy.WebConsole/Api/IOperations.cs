using System.Security.Claims;

namespace MailProxy.WebConsole.Api;

/// <summary>Runs operations in the proxy that serves the web console.</summary>
public interface IOperations
{
    /// <summary>Returns what a person may do now, which may be less than when the page was opened.</summary>
    /// <exception cref="OperationException">The person's sign-in has ended.</exception>
    AdminRole RoleOf(ClaimsPrincipal who);

    /// <param name="report">Receives the reports of progress. Several threads may call it at once.</param>
    /// <exception cref="OperationException">The request was refused, or has failed.</exception>
    Task<Answer> RunAsync(Request request, ClaimsPrincipal who, Action<Answer> report, CancellationToken cancellationToken);
}
