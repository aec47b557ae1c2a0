using System.Security.Claims;

namespace MailProxy.WebConsole.Api;

/// <summary>The admin API below <c>/api/v1</c>. The web console runs in a proxy's process, so it calls the API directly, without HTTP.</summary>
public interface IOperatorApi
{
    /// <summary>Returns the JSON of the answer.</summary>
    /// <exception cref="ApiException">The request failed.</exception>
    Task<string> SendAsync(ApiRequest request, ClaimsPrincipal who, CancellationToken cancellationToken);

    /// <summary>Returns each line of the answer while the command runs.</summary>
    /// <exception cref="ApiException">The request failed.</exception>
    IAsyncEnumerable<string> FollowAsync(ApiRequest request, ClaimsPrincipal who, CancellationToken cancellationToken);
}

/// <param name="Path">The path below <c>/api/v1</c>, with placeholders as in the API's description, such as <c>/users/{user}/move</c>.</param>
/// <param name="Values">The values of the path's placeholders, and the query parameters. Parameters without a value are left out.</param>
public sealed record ApiRequest(string Method, string Path, params (string Name, string? Value)[] Values);

/// <summary>A request failed. The message is a sentence for the operator.</summary>
public sealed class ApiException(string message) : Exception(message);
