using System.Runtime.CompilerServices;
using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;

namespace MailProxy.WebConsole.Api;

/// <summary>Sends requests to the admin API on behalf of the signed-in user.</summary>
public sealed class OperatorClient(IOperatorApi api, SharedAnswers shared, AuthenticationStateProvider authentication)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>False if the user has read-only access.</summary>
    public async Task<bool> MayChangeAsync() => (await UserAsync()).IsInRole(nameof(AdminRole.Operator));

    /// <summary>True if the user has signed in with a token, and can therefore sign out.</summary>
    public async Task<bool> IsSignedInAsync() => ConsoleSignIn.IsSignedIn(await UserAsync());

    public async Task<string?> NameAsync() => (await UserAsync()).Identity?.Name;

    /// <summary>Sends a GET request. The answer is cached for a second, and shared by all pages that send the same request.</summary>
    /// <exception cref="ApiException">The request failed.</exception>
    public async Task<T> GetAsync<T>(string path, params (string Name, string? Value)[] values)
    {
        var who = await UserAsync();
        var request = new ApiRequest("GET", path, values);
        var text = await shared.GetAsync(request, () => api.SendAsync(request, who, CancellationToken.None));
        return JsonSerializer.Deserialize<T>(text, Json) ?? throw new ApiException("The answer is empty.");
    }

    /// <summary>Returns the servers of each store that runs on more than one server.</summary>
    public async Task<IReadOnlyList<ServersAnswer>> ServersAsync()
    {
        try
        {
            return await GetAsync<IReadOnlyList<ServersAnswer>>("/servers");
        }
        catch (ApiException)
        {
            // The request fails if no store has several servers.
            return [];
        }
    }

    /// <summary>Runs a command, and returns its progress reports as they arrive.</summary>
    /// <exception cref="ApiException">The request failed.</exception>
    public async IAsyncEnumerable<JsonElement> FollowAsync(ApiRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var line in api.FollowAsync(request, await UserAsync(), cancellationToken))
        {
            yield return JsonSerializer.Deserialize<JsonElement>(line, Json);
        }

        shared.Forget();
    }

    private async Task<ClaimsPrincipal> UserAsync() => (await authentication.GetAuthenticationStateAsync()).User;
}
