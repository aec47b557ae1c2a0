using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Http.Admin;

/// <summary>If an admin token is configured, refuses requests without it. Client certificates were already checked in the TLS handshake.</summary>
/// <param name="readToken">Returns the token for read-only access; null if there is none.</param>
/// <param name="isOpen">True if programs on this machine need no token, except for paths under <c>/v1/</c>.</param>
/// <param name="console">Signs people in to the web console; null if the node has no console.</param>
internal sealed class AdminAuthentication(Func<AdminToken?> token, Func<AdminToken?> readToken, bool isOpen, ConsoleSignIn? console, ILogger logger)
{
    // The scheme of the Authorization header (RFC 6750 2.1).
    private const string Scheme = "Bearer ";

    public Func<X509Certificate2, AdminRole?>? RoleOfNode { get; init; }

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (console is not null && ConsoleSignIn.IsConsole(context))
        {
            await InvokeConsoleAsync(context, next);
            return;
        }

        var named = NamedTokenOf(context);
        var byToken = named?.Role ?? RoleOf(context);
        if ((byToken ?? NodeRoleOf(context)) is not { } role)
        {
            logger.LogWarning(
                "Admin request {Method} {Path} from {Client} refused: no token, or a wrong one", context.Request.Method, context.Request.Path.Value,
                context.Connection.RemoteIpAddress);
            context.Response.Headers.WWWAuthenticate = "Bearer";
            await RefuseAsync(context, StatusCodes.Status401Unauthorized, "Unauthorized", "this API needs the token in Admin:TokenFile");
            return;
        }

        if (role == AdminRole.Reader && !IsOpenToReaders(context))
        {
            var why = byToken is null
                ? "a proxy may only look at other nodes: run this command at an operations node"
                : "this token may only look: use the one in Admin:TokenFile";
            await RefuseAsync(context, StatusCodes.Status403Forbidden, "Forbidden", why);
            return;
        }

        context.SetRole(role, named?.Name);
        await next(context);
    }

    private async Task InvokeConsoleAsync(HttpContext context, RequestDelegate next)
    {
        var person = NamedTokenOf(context) is { } named ? console!.PersonOf(context, named)
            : RoleOf(context) is { } role ? ConsoleSignIn.PersonWithoutCookie(context, role)
            : console!.PersonOf(context);
        if (person is not null)
        {
            context.User = person;
        }
        else if (!ConsoleSignIn.IsPublic(context))
        {
            context.Response.Redirect(ConsoleSignIn.PageFor(context));
            return;
        }

        await next(context);
    }

    private static Task RefuseAsync(HttpContext context, int status, string title, string why) =>
        context.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal)
            ? AnswerAsync(context, status, new AdminProblem(status, title, why), AdminJson.Default.AdminProblem, AdminProblem.ContentType)
            : AnswerAsync(context, status, new AdminError(why), AdminJson.Default.AdminError);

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
    private AdminRole? NodeRoleOf(HttpContext context)
    {
        var isOfNode = context.Request.Path.StartsWithSegments("/v1", StringComparison.Ordinal) && !IsFromForeignPage(context);
        return isOfNode && context.Connection.ClientCertificate is { } verified ? RoleOfNode?.Invoke(verified) : null;
    }

    private NamedToken? NamedTokenOf(HttpContext context)
    {
        var header = context.Request.Headers.Authorization.ToString();
        return console?.Operators().FirstOrDefault(one => IsRight(one.Token, header));
    }

    // Returns the client's role, or null if the client has no access.
    private AdminRole? RoleOf(HttpContext context)
    {
        var header = context.Request.Headers.Authorization.ToString();
        var expected = token();
        return IsRight(expected, header) || (expected is null && !IsFromForeignPage(context)) ? AdminRole.Operator
            : IsRight(readToken(), header) ? AdminRole.Reader
            : isOpen && !context.Request.Path.StartsWithSegments("/v1", StringComparison.Ordinal) && IsFromThisMachine(context) && !IsFromForeignPage(context)
                ? AdminRole.Operator
            : null;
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
