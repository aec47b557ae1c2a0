using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Http;
using MailProxy.Http.Hosting;

namespace MailProxy.Operations.Admin;

/// <summary>
/// If an admin token is configured, refuses requests without it, and aborts a running request when its token or sign-in has ended. TLS does the same for client
/// certificates.
/// </summary>
/// <param name="readToken">Returns the token for read-only access; null if there is none.</param>
/// <param name="isOpen">True if programs on this machine need no token, except for paths under <c>/v1/</c>.</param>
/// <param name="console">Signs people in to the web console; null if the node has no console.</param>
internal sealed class AdminAuthentication(Func<AdminToken?> token, Func<AdminToken?> readToken, bool isOpen, ConsoleSignIn? console, ILogger logger)
{
    // The scheme of the Authorization header (RFC 6750 2.1).
    private const string Scheme = "Bearer ";

    private readonly RefusalPace _refusals = new(logger, console?.Time ?? TimeProvider.System);

    public Func<X509Certificate2, AdminRole?>? RoleOfNode { get; init; }

    private TimeProvider Time => console?.Time ?? TimeProvider.System;

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (console is not null && ConsoleSignIn.IsConsole(context))
        {
            await InvokeConsoleAsync(context, next);
            return;
        }

        var header = HeaderOf(context);
        var byToken = RoleOfToken(header);
        var withoutToken = byToken is null ? RoleWithoutToken(context) : null;
        var node = byToken is null ? NodeOf(context) : null;
        AdminRole? PresentRole() => byToken is null ? withoutToken ?? NodeRoleOf(node) : RoleOfToken(header);
        if (PresentRole() is not { } role)
        {
            if (_refusals.Takes(context.Client()))
            {
                logger.LogWarning(
                    "Admin request {Method} {Path} from {Client} refused: no token, or a wrong one", context.Request.Method, context.Request.Path.Value,
                    context.Connection.RemoteIpAddress);
            }

            context.Response.Headers.WWWAuthenticate = "Bearer";
            await RefuseAsync(context, StatusCodes.Status401Unauthorized, "Unauthorized", "this API needs the token in Admin:TokenFile");
            return;
        }

        if (role < LeastRoleFor(context))
        {
            var why = byToken switch
            {
                null => "a proxy may only look at other nodes: run this command at an operations node",
                AdminRole.Support => "this token is for support, which may not do this: ask an operator with the right to change",
                _ => "this token may only look: use the one in Admin:TokenFile",
            };
            await RefuseAsync(context, StatusCodes.Status403Forbidden, "Forbidden", why);
            return;
        }

        PreLoginHttp.LoggedIn(context);
        context.SetRole(role, NamedTokenOf(header)?.Name);
        await using var watch = AccessWatch.Start(role, PresentRole, context.Abort, Time);
        await next(context);
    }

    private async Task InvokeConsoleAsync(HttpContext context, RequestDelegate next)
    {
        if (ConsoleSignIn.IsPublic(context))
        {
            await next(context);
            return;
        }

        var header = HeaderOf(context);
        var person = NamedTokenOf(header) is { } named ? console!.PersonOf(context, named)
            : Array.Find([token(), readToken()], one => IsRight(one, header)) is { } shared ? console!.PersonOf(context, shared)
            : RoleWithoutToken(context) is { } given ? ConsoleSignIn.PersonWithoutToken(context, given)
            : console!.PersonOf(context);
        if (person is null || console!.RoleOf(person) is not { } role)
        {
            context.Response.Redirect(ConsoleSignIn.PageFor(context));
            return;
        }

        PreLoginHttp.LoggedIn(context);
        context.User = person;
        await using var watch = AccessWatch.Start(role, () => console.RoleOf(person), context.Abort, Time);
        await next(context);
    }

    private static Task RefuseAsync(HttpContext context, int status, string title, string why) =>
        context.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal)
            ? AnswerAsync(context, status, new AdminProblem(status, title, why), AdminJson.Default.AdminProblem, AdminProblem.ContentType)
            : AnswerAsync(context, status, new AdminError(why), AdminJson.Default.AdminError);

    private static AdminRole LeastRoleFor(HttpContext context)
    {
        if (IsOpenToReaders(context))
        {
            return AdminRole.Reader;
        }

        return context.GetEndpoint()?.Metadata.GetMetadata<OpenToSupport>() is null ? AdminRole.Operator : AdminRole.Support;
    }

    // Read-only commands are also sent to /api by POST. The API checks the role for each command.
    private static bool IsOpenToReaders(HttpContext context) =>
        HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method)
        || context.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal)
        || context.GetEndpoint()?.Metadata.GetMetadata<OnlyLooks>() is not null;

    private static bool IsRight(AdminToken? expected, string header) =>
        expected is not null && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && expected.Is(header[Scheme.Length..].Trim());

    // Detects cross-site requests (CSRF) by the Origin header. Any website can make the user's browser send a request. Such a request would look trustworthy:
    // it may carry the user's client certificate, or come from this machine.
    private static bool IsFromForeignPage(HttpContext context) =>
        context.Request.Headers.Origin.ToString() is { Length: > 0 } origin
        && !origin.EndsWith($"://{context.Request.SentHost().Value}", StringComparison.OrdinalIgnoreCase);

    // The client must have a loopback address, and the Host header must name this machine. Checking the header prevents DNS rebinding, in which a website
    // points its own host name at the loopback address.
    private static bool IsFromThisMachine(HttpContext context) =>
        context.Connection.RemoteIpAddress is { } client && IPAddress.IsLoopback(client) && context.Request.SentHost().Host is var host
        && (host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address)));

    // Commands below /api run with this node's own rights, so no other node may start them.
    private static X509Certificate2? NodeOf(HttpContext context)
    {
        var isOfNode = context.Request.Path.StartsWithSegments("/v1", StringComparison.Ordinal) && !IsFromForeignPage(context);
        return isOfNode ? context.Connection.ClientCertificate : null;
    }

    private static string HeaderOf(HttpContext context) => context.Request.Headers.Authorization.ToString();

    private AdminRole? NodeRoleOf(X509Certificate2? verified) => verified is null ? null : RoleOfNode?.Invoke(verified);

    private NamedToken? NamedTokenOf(string header) => console?.Operators().FirstOrDefault(one => IsRight(one.Token, header));

    private AdminRole? RoleOfToken(string header) =>
        NamedTokenOf(header)?.Role ?? (IsRight(token(), header) ? AdminRole.Operator : IsRight(readToken(), header) ? AdminRole.Reader : null);

    // Returns the role of a client that needs no token: it has an operator's certificate, or uses a development cluster.
    private AdminRole? RoleWithoutToken(HttpContext context)
    {
        var needsNone = token() is null
            || (isOpen && !context.Request.Path.StartsWithSegments("/v1", StringComparison.Ordinal) && IsFromThisMachine(context));
        return needsNone && !IsFromForeignPage(context) ? AdminRole.Operator : null;
    }

    private static Task AnswerAsync<T>(
        HttpContext context, int status, T value, JsonTypeInfo<T> type, string contentType = "application/json; charset=utf-8")
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = contentType;
        context.Response.Headers.CacheControl = "no-store";
        return JsonSerializer.SerializeAsync(context.Response.Body, value, type, context.RequestAborted);
    }
}

/// <summary>Marks an endpoint that takes a POST from <see cref="AdminRole.Support"/> too.</summary>
public sealed class OpenToSupport;

/// <summary>Marks an endpoint that changes nothing, although it takes a POST.</summary>
public sealed class OnlyLooks;
