using MailProxy.WebConsole;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace MailProxy.Hosting.Api;

/// <summary>
/// The API below <c>/api/v1</c>, which lets operators run commands over HTTP. Each route in <see cref="ApiRoute.All"/> runs one command and returns the
/// command's JSON output. <c>POST /api/v1/commands</c> runs any command line, for <c>mailproxy --api</c>.
/// </summary>
internal sealed class OperatorApi(CommandRun commands)
{
    public const string Root = "/api/v1";
    public const string EventStream = "text/event-stream";

    /// <summary>Returns null if the node has no configuration file. The commands need one.</summary>
    /// <param name="running">Returns the configuration with which the node runs.</param>
    /// <param name="access">The tokens of the clients.</param>
    /// <param name="source">The node's own configuration.</param>
    public static AdminExtension? ExtensionFor(
        AdminOptions options, ConfigSource<ProxyConfig>? source, Func<ProxyConfig> running, MailProxy.Routing.IRouter router,
        IUserDirectory directory, AdminAccess access, ILoggerFactory loggers, TimeProvider time)
    {
        if ((options.CommandFile ?? source?.File) is not { } file)
        {
            return null;
        }

        string[] configuration = ["--config", file, .. source?.Overrides.Select(setting => $"--set={setting}") ?? []];
        var commands = new CommandRun(configuration, running, new AuditLog(router, directory, loggers.CreateLogger("MailProxy.Admin")), time);
        var api = new OperatorApi(commands);
        var signIn = new ConsoleSignIn(() => access.Token, () => access.ReadToken, time);
        return new AdminExtension(
            () => access.ReadToken, options.IsOpen, signIn,
            services =>
            {
                AddDocument(services);
                ConsoleSite.AddServices(services, new ConsoleApi(commands, signIn));
            },
            api.Map, commands.EndAsync);
    }

    private static void AddDocument(IServiceCollection services) => services.AddOpenApi(options => options.AddDocumentTransformer((document, _, _) =>
    {
        ApiDocument.Describe(document);
        return Task.CompletedTask;
    }));

    private void Map(WebApplication routes)
    {
        ConsoleSite.Map(routes);
        routes.MapOpenApi($"{Root}/openapi.json");
        routes.MapPost($"{Root}/commands", RunCommandAsync);
        foreach (var route in ApiRoute.All)
        {
            routes.MapMethods(Root + route.Path, [route.Method], context => AnswerAsync(context, route));
        }
    }

    private static Task RefuseAsync(HttpContext context, AdminProblem problem)
    {
        context.Response.StatusCode = problem.Status;
        return context.Response.WriteAsJsonAsync(problem, (JsonSerializerOptions?)null, AdminProblem.ContentType);
    }

    private async Task RunCommandAsync(HttpContext context)
    {
        AdminCommand? command;
        try
        {
            command = await context.Request.ReadFromJsonAsync<AdminCommand>(context.RequestAborted);
        }
        catch (JsonException)
        {
            command = null;
        }

        if (command?.Arguments is null)
        {
            await RefuseAsync(context, CommandAnswer.ProblemOf(
                StatusCodes.Status400BadRequest, "the body must be a JSON object like {\"arguments\": [\"sessions\", \"--json\"]}"));
            return;
        }

        await RunAsync(context, command, streams: true, tellsProgress: false);
    }

    private async Task AnswerAsync(HttpContext context, ApiRoute route)
    {
        var query = context.Request.Query.Select(entry => KeyValuePair.Create(entry.Key, entry.Value.ToString())).ToList();

        // ASP.NET decodes everything in a path except %2F (a slash). User names may contain slashes, so %2F is decoded here.
        var (arguments, problem) = route.Fill(
            gap => (context.Request.RouteValues[gap] as string)?.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase), query);
        if (problem is not null)
        {
            await RefuseAsync(context, CommandAnswer.ProblemOf(StatusCodes.Status400BadRequest, problem));
            return;
        }

        var isStream = route.IsLive
            || (route.TellsProgress && context.Request.Headers.Accept.ToString().Contains(EventStream, StringComparison.OrdinalIgnoreCase));
        await RunAsync(context, new AdminCommand(arguments), isStream, route.TellsProgress);
    }

    private async Task RunAsync(HttpContext context, AdminCommand command, bool streams, bool tellsProgress)
    {
        var parsed = MailProxyCommand.ParseRemote(command.Arguments);
        if (CommandRun.Refusal(parsed, context.Role()) is { } refusal)
        {
            await RefuseAsync(context, CommandAnswer.ProblemOf(refusal.Status, refusal.Why));
            return;
        }

        // Only "mailproxy --api" sends the operator's name. Other clients get a generic name in the audit log.
        command = command.Operator.Length > 0 ? command : command with { Operator = "an HTTP client" };
        var events = commands.RunAsync(command, parsed, context.Connection.RemoteIpAddress, context.RequestAborted);
        await (streams ? StreamAsync(context, events, tellsProgress) : AnswerAsync(context, events, RemoteCommands.Find(parsed) == true, tellsProgress));
    }

    private static async Task StreamAsync(HttpContext context, IAsyncEnumerable<(string Name, string Text)> events, bool tellsProgress)
    {
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        context.Response.ContentType = EventStream;
        context.Response.Headers.CacheControl = "no-store";

        // The headers are sent at once, so that the client knows that the request is running, even if no output comes for minutes.
        await context.Response.Body.FlushAsync();
        await foreach (var (name, text) in events)
        {
            // Progress lines are already JSON objects, so they are not quoted as JSON strings.
            var data = name == AdminCommandEvents.Exit ? text
                : tellsProgress && name == AdminCommandEvents.Out ? text.TrimEnd() : JsonSerializer.Serialize(text);
            if (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.WriteAsync($"event: {name}\ndata: {data}\n\n", CancellationToken.None);
            }
        }
    }

    private static async Task AnswerAsync(HttpContext context, IAsyncEnumerable<(string Name, string Text)> events, bool isChange, bool tellsProgress)
    {
        var answer = await CommandAnswer.ReadAsync(events, isChange, tellsProgress);
        if (answer.Problem is { } problem)
        {
            await RefuseAsync(context, problem);
            return;
        }

        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsync(answer.Json!);
    }
}
