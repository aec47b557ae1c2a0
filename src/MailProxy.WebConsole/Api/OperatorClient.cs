using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Threading.Channels;
using Microsoft.AspNetCore.Components.Authorization;

namespace MailProxy.WebConsole.Api;

/// <summary>Runs operations on behalf of the signed-in user.</summary>
public sealed class OperatorClient(IOperations operations, SharedAnswers shared, AuthenticationStateProvider authentication, BrowserClock clock)
{
    /// <summary>The role with which the page was opened.</summary>
    public async Task<AdminRole> RoleAsync() =>
        Enum.TryParse<AdminRole>((await UserAsync()).FindFirst(ClaimTypes.Role)?.Value, out var role) ? role : AdminRole.Reader;

    /// <summary>True if the user may ask for changes of this kind.</summary>
    public async Task<bool> MayAsync<T>()
        where T : Request => await RoleAsync() >= OperationTable.For(typeof(T)).LeastRole;

    /// <summary>True if the user has signed in with a token, and can therefore sign out.</summary>
    public async Task<bool> IsSignedInAsync() => ConsoleSignIn.IsSignedIn(await UserAsync());

    public async Task<string?> NameAsync() => (await UserAsync()).Identity?.Name;

    /// <summary>Runs an operation that only looks. The answer is cached for a second, and shared by all pages with the same request and role.</summary>
    /// <exception cref="OperationException">The request failed.</exception>
    public async Task<T> GetAsync<T>(Request<T> request)
        where T : Answer
    {
        // No answer is shown before its times can be.
        await clock.Known;
        var who = await UserAsync();
        return (T)await shared.GetAsync(request, operations.RoleOf(who), () => operations.RunAsync(request, who, _ => { }, CancellationToken.None));
    }

    /// <summary>Returns the stores in the order in which people count: store-2 before store-10.</summary>
    public async Task<IReadOnlyList<StoreAnswer>> StoresAsync() =>
        [.. (await GetAsync(new StoresRequest())).Stores.OrderBy(store => store.Id, Parts.Words.Order)];

    /// <inheritdoc cref="StoresAsync"/>
    public async Task<IReadOnlyList<ProxyAnswer>> ProxiesAsync() =>
        [.. (await GetAsync(new ProxiesRequest())).Value.OrderBy(proxy => proxy.Listed.Node, Parts.Words.Order)];

    /// <summary>Returns the servers of each store that runs on more than one server.</summary>
    public async Task<IReadOnlyList<SharedStore>> ServersAsync()
    {
        try
        {
            return (await GetAsync(new ServersRequest())).Value;
        }
        catch (OperationException)
        {
            // The request fails if no store has several servers.
            return [];
        }
    }

    /// <summary>Runs an operation. Returns its reports as they arrive, and then its answer.</summary>
    /// <param name="ended">Gets the answer, also if it is incomplete.</param>
    /// <exception cref="OperationException">The request failed, or its answer is incomplete.</exception>
    public async IAsyncEnumerable<Answer> FollowAsync(
        Request request, [EnumeratorCancellation] CancellationToken cancellationToken, Action<Answer>? ended = null)
    {
        await clock.Known;
        var reports = Channel.CreateUnbounded<Answer>();
        var running = operations.RunAsync(request, await UserAsync(), report => reports.Writer.TryWrite(report), cancellationToken);
        _ = running.ContinueWith(_ => reports.Writer.Complete(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        await foreach (var report in reports.Reader.ReadAllAsync(cancellationToken))
        {
            yield return report;
        }

        shared.Forget();
        var answer = await running;
        ended?.Invoke(answer);
        if (answer is not Ended { IsDone: true })
        {
            yield return answer;
        }

        if (answer.Warnings(isChange: OperationTable.For(request).Effect == Effect.Changes).ToList() is [_, ..] gaps)
        {
            throw new OperationException(string.Join(' ', gaps));
        }
    }

    private async Task<ClaimsPrincipal> UserAsync() => (await authentication.GetAuthenticationStateAsync()).User;
}
