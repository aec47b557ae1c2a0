using MailProxy.Operations.Admin.SingleProxy;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Moving;
using MailProxy.WebConsole;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;

namespace MailProxy.Hosting.Admin;

/// <summary>
/// The API below <c>/api/v1</c>. Each route in <see cref="OperationTable"/> runs one operation and returns its answer as JSON. <c>POST /api/v1/commands</c>
/// runs a command line and returns what it prints, for <c>mailproxy --api</c>.
/// </summary>
/// <param name="run">Runs an operation, as <see cref="NodeOperations.RunAsync"/> does.</param>
internal sealed class OperatorApi(Func<Request, ApiCaller, CancellationToken, Task<Answer>> run)
{
    public const string Root = "/api/v1";

    /// <summary>Returns null if the node has no configuration file. The operations need one.</summary>
    /// <param name="file">The node's own configuration file.</param>
    /// <param name="running">Returns the configuration with which the node runs.</param>
    /// <param name="access">The tokens of the clients.</param>
    public static AdminExtension? ExtensionFor(
        AdminOptions options, string? file, Func<ProxyConfig> running, RunningParts parts, AdminAccess access, AuditTrail trail, ILoggerFactory loggers,
        TimeProvider time)
    {
        if ((options.CommandFile ?? file) is not { } named)
        {
            return null;
        }

        var audit = new AuditLog(parts.Routing.Router, parts.Directory, trail, loggers.CreateLogger("MailProxy.Admin"));
        var operations = new NodeOperations(named, running, parts, audit, time);
        var signIn = new ConsoleSignIn(() => access.Token, () => access.ReadToken, time)
        {
            Operators = () => access.Operators,
            Open = new OpenSignIns(SignInsFileOf(running(), named), loggers.CreateLogger(AdminServer.LogCategory)),
        };
        return new AdminExtension(
            () => access.ReadToken, options.IsOpen, signIn,
            services =>
            {
                AddDocument(services);
                ConsoleSite.AddServices(services, new ConsoleOperations(operations.RunAsync, signIn));
            },
            routes =>
            {
                ConsoleSite.Map(routes);
                new OperatorApi(operations.RunAsync).Map(routes);
                routes.Lifetime.ApplicationStarted.Register(() => operations.Start(loggers.CreateLogger("MailProxy.Admin")));
                routes.Lifetime.ApplicationStopping.Register(operations.Finish);
            },
            operations.EndAsync);
    }

    public static void AddDocument(IServiceCollection services) => services.AddOpenApi(options => options.AddDocumentTransformer((document, _, _) =>
    {
        ApiDocument.Describe(document);
        return Task.CompletedTask;
    }));

    public void Map(WebApplication routes)
    {
        routes.MapOpenApi($"{Root}/openapi.json");
        routes.MapPost($"{Root}/commands", RunCommandAsync);
        routes.MapPost($"{Root}/commands/{{job}}", RunCommandAsync);
        foreach (var operation in OperationTable.All)
        {
            foreach (var route in operation.Routes)
            {
                routes.MapMethods(Root + route.Path, [route.Method], context => AnswerAsync(context, operation, route));
            }
        }
    }

    private static string SignInsFileOf(ProxyConfig config, string file) =>
        Path.Join(Path.GetDirectoryName(ClusterConfiguration.AuditFileOf(config, file)), $"sign-ins-{Uri.EscapeDataString(config.Node.Name)}");

    private static Task RefuseAsync(HttpContext context, int status, string detail, int? exitCode = null, string? result = null)
    {
        context.Response.StatusCode = status;
        var problem = new AdminProblem(status, ReasonPhrases.GetReasonPhrase(status), detail, exitCode)
        {
            Result = result is null ? null : JsonElement.Parse(result),
        };
        return context.Response.WriteAsJsonAsync(problem, (JsonSerializerOptions?)null, AdminProblem.ContentType);
    }

    // Only "mailproxy --api" sends the operator's name.
    private static string NameOf(HttpContext context, string? claimed) =>
        AuditEndpoints.ProvenName(context) ?? (string.IsNullOrEmpty(claimed) ? AuditEndpoints.Nameless : NamedToken.Claimed(claimed));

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
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "the body must be a JSON object like {\"arguments\": [\"sessions\", \"--json\"]}");
            return;
        }

        var parsed = MailProxyCommand.ParseRemote(command.Arguments);
        if ((parsed.Errors.Count > 0 ? string.Join(' ', parsed.Errors.Select(error => error.Message)) : RemoteCommands.RefusalAtNode(parsed)) is { } wrong)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, wrong);
            return;
        }

        var found = RemoteCommands.Find(parsed)!;
        if (parsed.Action != found.Action)
        {
            // The client has asked for the command's help.
            await EventStream.SendAsync(context, isJson: false, (output, errors, _) => parsed.InvokeAsync(
                new InvocationConfiguration { ProcessTerminationTimeout = null, Output = output, Error = errors }, context.RequestAborted));
            return;
        }

        // With a job's id, the command only says how that job's reports are printed.
        var request = context.Request.RouteValues["job"] is string job ? new FollowJobRequest { Job = job, IsAsCommand = true } : found.RequestOf(parsed);
        await StreamAsync(context, request, command, isJson: false, (output, errors) => found.PrinterFor(parsed, output, errors));
    }

    private Task AnswerAsync(HttpContext context, Operation operation, ApiRoute route)
    {
        // ASP.NET decodes everything in a path except %2F (a slash). User names may contain slashes, so %2F is decoded here.
        var (request, problem) = route.Bind(
            operation, name => ((string)context.Request.RouteValues[name]!).Replace("%2F", "/", StringComparison.OrdinalIgnoreCase),
            context.Request.Query.ToDictionary(entry => entry.Key, entry => entry.Value.ToString()));
        var isStream = route.IsLive
            || (operation.TellsProgress && context.Request.Headers.Accept.ToString().Contains(EventStream.ContentType, StringComparison.OrdinalIgnoreCase));
        return problem is not null ? RefuseAsync(context, StatusCodes.Status400BadRequest, problem)
            : isStream ? StreamAsync(context, request!, new AdminCommand([]), isJson: true, (output, errors) => new(operation, isJson: true, output, errors))
            : AnswerAsync(context, operation, request!);
    }

    private Task StreamAsync(HttpContext context, Request request, AdminCommand sent, bool isJson, Func<TextWriter, TextWriter, AnswerPrinter> printerFor) =>
        NodeOperations.Refusal(request, context.Role()) is { } refusal
            ? RefuseAsync(context, StatusCodes.Status403Forbidden, refusal)
            : EventStream.SendAsync(context, isJson, (output, errors, send) =>
            {
                var printer = printerFor(output, errors);
                var caller = new ApiCaller(NameOf(context, sent.Operator), context.Connection.RemoteIpAddress, printer.Print, errors)
                {
                    Role = context.Role(),
                    Zone = sent.Zones?.Select(OperatorZone.Find).FirstOrDefault(zone => zone is not null) ?? TimeZoneInfo.Local,
                    Remarks = printer.Remarks,
                    Input = sent.Input ?? "",
                    SendEvent = sent.FollowsJob ? send : null,
                };
                return printer.EndAsync(run(request, caller, context.RequestAborted));
            });

    private async Task AnswerAsync(HttpContext context, Operation operation, Request request)
    {
        if (NodeOperations.Refusal(request, context.Role()) is { } refusal)
        {
            await RefuseAsync(context, StatusCodes.Status403Forbidden, refusal);
            return;
        }

        Answer? last = null;
        Answer answer;
        try
        {
            var caller = new ApiCaller(NameOf(context, null), context.Connection.RemoteIpAddress, report => last = report, TextWriter.Null)
            {
                Role = context.Role(),
            };
            answer = await run(request, caller, context.RequestAborted);
        }
        catch (OperationException exception)
        {
            var status = exception.IsUsage ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
            await RefuseAsync(context, status, exception.Message, exception.ExitCode);
            return;
        }

        // An operation that only looks has the exit code 1 if a proxy did not answer. Its JSON is returned anyway, because the JSON reports that problem.
        var told = answer is Ended ? last ?? answer : answer;
        if (told is MoveAnswer { Value: MoveProblem failed })
        {
            await RefuseAsync(context, StatusCodes.Status409Conflict, failed.Error, answer.ExitCode);
            return;
        }

        if (answer is LockAnswer { IsGood: true, Unanswered.Count: > 0 })
        {
            // Consul has the change, and gives it to each proxy that comes back.
            context.Response.StatusCode = StatusCodes.Status202Accepted;
        }
        else if (answer.ExitCode != 0 && operation.IsAudited(request) && operation.Effect != Effect.ShowsMail)
        {
            var detail = answer.Unreached ?? string.Join('\n', answer.Warnings(isChange: true).Prepend(told.ToText())).Trim();
            await RefuseAsync(context, StatusCodes.Status409Conflict, detail, answer.ExitCode, operation.JsonOf(told));
            return;
        }

        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsync(operation.JsonOf(told) ?? "{}");
    }
}
