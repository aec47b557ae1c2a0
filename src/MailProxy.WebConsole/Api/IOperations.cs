using System.Security.Claims;

namespace MailProxy.WebConsole.Api;

/// <summary>Runs operations in the proxy that serves the web console.</summary>
public interface IOperations
{
    /// <param name="report">Receives the reports of progress. Several threads may call it at once.</param>
    /// <exception cref="OperationException">The request was refused, or has failed.</exception>
    Task<Answer> RunAsync(Request request, ClaimsPrincipal who, Action<Answer> report, CancellationToken cancellationToken);
}
