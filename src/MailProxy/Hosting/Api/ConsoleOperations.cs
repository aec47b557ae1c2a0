using System.Security.Claims;
using MailProxy.WebConsole.Api;

namespace MailProxy.Hosting.Api;

/// <summary>Runs the web console's requests. The rules are the same as for requests to the HTTP API.</summary>
internal sealed class ConsoleOperations(NodeOperations operations, ConsoleSignIn signIn) : IOperations
{
    public Task<Answer> RunAsync(Request request, ClaimsPrincipal who, Action<Answer> report, CancellationToken cancellationToken)
    {
        var role = signIn.RoleOf(who);
        var refusal = role is null
            ? "Your sign-in has ended. Load the page again to sign in."
            : request.Problem() ?? NodeOperations.Refusal(request, role.Value);
        var caller = new ApiCaller(ConsoleSignIn.NameOf(who), ConsoleSignIn.AddressOf(who), report, new EventWriter(line => report(new Note(line))))
        {
            Role = role ?? AdminRole.Reader,
        };
        return refusal is null ? operations.RunAsync(request, caller, cancellationToken) : Task.FromException<Answer>(new OperationException(refusal));
    }
}
