using System.Security.Claims;
using MailProxy.WebConsole.Api;

namespace MailProxy.Hosting.Admin;

/// <summary>Runs the web console's requests. The rules are the same as for requests to the HTTP API.</summary>
/// <param name="run">Runs an operation, as <see cref="NodeOperations.RunAsync"/> does.</param>
internal sealed class ConsoleOperations(Func<Request, ApiCaller, CancellationToken, Task<Answer>> run, ConsoleSignIn signIn) : IOperations
{
    public AdminRole RoleOf(ClaimsPrincipal who) =>
        signIn.RoleOf(who) ?? throw new OperationException("Your sign-in has ended. Load the page again to sign in.");

    public async Task<Answer> RunAsync(Request request, ClaimsPrincipal who, Action<Answer> report, CancellationToken cancellationToken)
    {
        var role = RoleOf(who);
        if ((request.Problem() ?? NodeOperations.Refusal(request, role)) is { } refusal)
        {
            throw new OperationException(refusal);
        }

        var caller = new ApiCaller(ConsoleSignIn.NameOf(who), ConsoleSignIn.AddressOf(who), report, new EventWriter(line => report(new Note(line))))
        {
            Role = role,
        };

        // A page outlives its connection for minutes, and could connect again with a lower role.
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var watch = AccessWatch.Start(role, () => signIn.RoleOf(who), hangUp.Cancel, signIn.Time);
        return await run(request, caller, hangUp.Token);
    }
}
