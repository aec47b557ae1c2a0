using System.Runtime.CompilerServices;
using System.Security.Claims;
using MailProxy.WebConsole.Api;

namespace MailProxy.Hosting.Api;

/// <summary>Answers the web console's requests. The rules are the same as for requests to the HTTP API.</summary>
internal sealed class ConsoleApi(CommandRun commands, ConsoleSignIn signIn) : IOperatorApi
{
    public async Task<string> SendAsync(ApiRequest request, ClaimsPrincipal who, CancellationToken cancellationToken)
    {
        var (route, command, parsed) = Prepare(request, who);
        var events = commands.RunAsync(command, parsed, ConsoleSignIn.AddressOf(who), cancellationToken);
        var answer = await CommandAnswer.ReadAsync(events, RemoteCommands.Find(parsed) == true, route.TellsProgress);
        return answer.Json ?? throw new ApiException(answer.Problem!.Detail);
    }

    public async IAsyncEnumerable<string> FollowAsync(ApiRequest request, ClaimsPrincipal who, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (route, command, parsed) = Prepare(request, who);
        var (output, errors) = (new StringBuilder(), new StringBuilder());
        await foreach (var (name, text) in commands.RunAsync(command, parsed, ConsoleSignIn.AddressOf(who), cancellationToken))
        {
            if (name == AdminCommandEvents.Exit && text != "0" && errors.Length > 0)
            {
                throw new ApiException(errors.ToString().Trim());
            }

            if (name == AdminCommandEvents.Error)
            {
                errors.Append(text);
            }
            else if (name == AdminCommandEvents.Out && route.TellsProgress)
            {
                foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                {
                    yield return line;
                }
            }
            else if (name == AdminCommandEvents.Out)
            {
                // A command without progress output writes one JSON object across several lines, so the lines are collected.
                output.Append(text);
            }
        }

        if (output.Length > 0)
        {
            yield return output.ToString();
        }
    }

    private (ApiRoute Route, AdminCommand Command, ParseResult Parsed) Prepare(ApiRequest request, ClaimsPrincipal who)
    {
        var route = ApiRoute.All.First(route => route.Method == request.Method && route.Path == request.Path);
        var inPath = ApiRoute.GapsOf(route.Path).ToList();
        var given = request.Values.Where(value => value.Value is not null).Select(value => KeyValuePair.Create(value.Name, value.Value!)).ToList();
        var (arguments, problem) = route.Fill(
            gap => given.FirstOrDefault(value => value.Key == gap).Value, [.. given.Where(value => !inPath.Contains(value.Key))]);
        if (problem is not null)
        {
            throw new ApiException(problem);
        }

        if (signIn.RoleOf(who) is not { } role)
        {
            throw new ApiException("Your sign-in has ended. Load the page again to sign in.");
        }

        var parsed = MailProxyCommand.ParseRemote(arguments);
        return CommandRun.Refusal(parsed, role) is { } refusal
            ? throw new ApiException(refusal.Why)
            : (route, new AdminCommand(arguments, Operator: $"{who.Identity?.Name} (web console)"), parsed);
    }
}
