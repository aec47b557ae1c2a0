using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace MailProxy.Operations.Admin;

/// <summary>
/// The parts of the admin API that run operators' commands: the requests below <c>/api/v1</c>, and the web console. The main program supplies these parts,
/// because this assembly does not know the commands.
/// </summary>
/// <param name="ReadToken">Returns the read-only token; null if there is none.</param>
/// <param name="EndAsync">Called when the node stops. Waits for running commands to finish, but at most for the given time.</param>
/// <param name="IsOpen">True if programs on this machine may use <c>/api/</c> and the web console without a token. True only in a development cluster.</param>
public sealed record AdminExtension(
    Func<AdminToken?> ReadToken, bool IsOpen, ConsoleSignIn SignIn, Action<IServiceCollection> AddServices, Action<WebApplication> Map,
    Func<TimeSpan, Task> EndAsync);
