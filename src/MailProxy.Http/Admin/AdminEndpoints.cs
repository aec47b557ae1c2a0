using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Routing;

namespace MailProxy.Http.Admin;

/// <summary>
/// The admin API: <c>GET /v1/node</c>, <c>GET /v1/sessions?user=&amp;after=&amp;limit=</c>, <c>POST /v1/sessions/kick?user=</c> or <c>?id=</c>, <c>GET
/// /v1/user?name=&amp;protocol=&amp;client=</c>, <c>GET /v1/logins</c>, <c>GET /v1/trace?user=&amp;client=&amp;seconds=</c>, <c>GET /v1/cluster</c>, <c>POST
/// /v1/unblock?user=&amp;client=</c>, <c>POST /v1/drain?deadline=SECONDS</c>, <c>POST /v1/undrain</c>, <c>POST /v1/reload</c>, <c>GET /v1/certificates</c>,
/// <c>POST /v1/certificates/renew?serial=&amp;key=</c>, <c>POST /v1/flush?user=</c>. Answers are JSON. If a request fails, the answer has a field "error" that
/// says what to do.
/// </summary>
internal static class AdminEndpoints
{
    private const int UsualLimit = 100;

    // A mail address has at most 64 + 1 + 255 octets (RFC 5321 4.5.3.1), and session ids are shorter.
    private const int NameLimit = 320;

    public static void MapAdmin(this IEndpointRouteBuilder routes, IAdminNode node, ILogger logger)
    {
        routes.MapGet("/v1/node", context => AnswerAsync(context, node.Report(), AdminJson.Default.AdminNode));
        routes.MapGet("/v1/sessions", context => SessionsAsync(context, node));
        routes.MapPost("/v1/sessions/kick", context => KickAsync(context, node, logger));
        routes.MapGet("/v1/user", context => UserLoginsAsync(context, node));
        routes.MapGet("/v1/logins", context => AnswerAsync(context, node.Logins(), AdminJson.Default.AdminLogins));
        routes.MapGet("/v1/trace", context => TraceAsync(context, node, logger));
        routes.MapGet("/v1/cluster", context => AnswerAsync(context, node.Cluster(), AdminJson.Default.AdminCluster));
        routes.MapPost("/v1/unblock", context => UnblockAsync(context, node, logger));
        routes.MapPost("/v1/flush", context => Text(context, "user") is { Length: <= NameLimit } user
            ? AnswerAsync(context, node.Flush(user), AdminJson.Default.AdminFlushed)
            : RefuseAsync(context, StatusCodes.Status400BadRequest, "give user=NAME"));
        routes.MapPost("/v1/drain", context => DrainAsync(context, node, logger));
        routes.MapPost("/v1/undrain", context => UndrainAsync(context, node, logger));
        routes.MapPost("/v1/reload", async context => await AnswerAsync(context, await node.ReloadAsync(), AdminJson.Default.AdminReload));
        routes.MapGet("/v1/certificates", context => AnswerAsync(context, node.Certificates(), AdminJson.Default.AdminCertificates));
        routes.MapPost("/v1/certificates/renew", context => RenewAsync(context, node, logger));
    }

    internal static Task AnswerAsync<T>(
        HttpContext context, int status, T value, JsonTypeInfo<T> type, string contentType = "application/json; charset=utf-8")
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = contentType;
        context.Response.Headers.CacheControl = "no-store";
        return JsonSerializer.SerializeAsync(context.Response.Body, value, type, context.RequestAborted);
    }

    private static Task AnswerAsync<T>(HttpContext context, T value, JsonTypeInfo<T> type) => AnswerAsync(context, StatusCodes.Status200OK, value, type);

    private static Task RefuseAsync(HttpContext context, int status, string what) =>
        AnswerAsync(context, status, new AdminError(what), AdminJson.Default.AdminError);

    private static async Task SessionsAsync(HttpContext context, IAdminNode node)
    {
        var limit = UsualLimit;
        var query = context.Request.Query;
        if (query.TryGetValue("limit", out var text) && (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit) || limit < 1))
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "limit takes a number above 0");
            return;
        }

        if (Text(context, "user")?.Length > NameLimit)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, $"user takes a name of at most {NameLimit} characters");
            return;
        }

        var filter = new AdminSessionFilter(Text(context, "store"), Text(context, "client"), Text(context, "protocol"));
        await AnswerAsync(context, node.Sessions(await UserNameAsync(context, node), Text(context, "after"), limit, filter), AdminJson.Default.AdminSessionPage);
    }

    private static async Task KickAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        var (user, id) = (Text(context, "user"), Text(context, "id"));
        if (user is null == id is null || (user ?? id)!.Length > NameLimit)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "give either user=NAME or id=SESSION");
            return;
        }

        var kicked = user is not null ? node.KickUser(await node.NameAsync(user, context.RequestAborted)) : node.KickSession(id!);
        logger.LogInformation("An operator at {Client} ended {Count} sessions of {Whom}", context.Connection.RemoteIpAddress, kicked.Sessions, user ?? id);
        await AnswerAsync(context, kicked, AdminJson.Default.AdminKicked);
    }

    private static async Task<string?> UserNameAsync(HttpContext context, IAdminNode node) =>
        Text(context, "user") is { } typed ? await node.NameAsync(typed, context.RequestAborted) : null;

    private static async Task UserLoginsAsync(HttpContext context, IAdminNode node)
    {
        var (protocol, text) = (Text(context, "protocol"), Text(context, "client"));
        IPAddress? client = null;
        if (Text(context, "name") is not { Length: <= NameLimit } name || protocol is not (null or "imap" or "pop3" or "submission" or "sieve")
            || (text is not null && !IPAddress.TryParse(text, out client)))
        {
            await RefuseAsync(
                context, StatusCodes.Status400BadRequest, "give name=USER, and optionally protocol=imap, pop3, submission or sieve, and client=ADDRESS");
            return;
        }

        await AnswerAsync(context, await node.UserAsync(name, protocol, client, context.RequestAborted), AdminJson.Default.AdminUser);
    }

    // The answer has a JSON object on each line, and ends after the given time.
    private static async Task TraceAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        var (user, text) = (Text(context, "user"), Text(context, "client"));
        IPNetwork? client = null;
        if ((user is null && text is null) || user?.Length > NameLimit || (text is not null && (client = AdminTraceFilter.NetworkOf(text)) is null)
            || !int.TryParse(Text(context, "seconds") ?? "300", NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || seconds is < 1 or > AdminLimits.MostTraceSeconds)
        {
            await RefuseAsync(
                context, StatusCodes.Status400BadRequest,
                $"give user=NAME, client=ADDRESS or client=NETWORK/BITS, and optionally seconds, at most {AdminLimits.MostTraceSeconds}");
            return;
        }

        async Task BeginAsync()
        {
            logger.LogInformation(
                "An operator at {Client} watches the logins of {Whom} for {Seconds} s", context.Connection.RemoteIpAddress,
                string.Join(" from ", new[] { user, text }.OfType<string>()), seconds);
            await context.Response.Body.FlushAsync(context.RequestAborted);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        end.CancelAfter(TimeSpan.FromSeconds(seconds));
        context.Response.ContentType = "application/x-ndjson; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        try
        {
            await foreach (var line in node.TraceAsync(new AdminTraceFilter(user, client), BeginAsync, end.Token))
            {
                await JsonSerializer.SerializeAsync(context.Response.Body, line, AdminJson.Default.AdminTraceLine, end.Token);
                await context.Response.Body.WriteAsync("\n"u8.ToArray(), end.Token);
                await context.Response.Body.FlushAsync(end.Token);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The trace ends normally: its requested duration is over, or the operator has disconnected.
        }
    }

    private static async Task UnblockAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        var (user, text) = (Text(context, "user"), Text(context, "client"));
        IPAddress? client = null;
        if ((user is null && text is null) || user?.Length > NameLimit || (text is not null && !IPAddress.TryParse(text, out client)))
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "give user=NAME, client=ADDRESS, or both");
            return;
        }

        var unblocked = await node.UnblockAsync(user is null ? null : await node.NameAsync(user, context.RequestAborted), client);
        logger.LogInformation(
            "An operator at {Client} unblocks {Whom}", context.Connection.RemoteIpAddress, string.Join(" and ", new[] { user, text }.OfType<string>()));
        await AnswerAsync(context, unblocked, AdminJson.Default.AdminUnblocked);
    }

    private static Task DrainAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        TimeSpan? deadline = null;
        if (Text(context, "deadline") is { } text)
        {
            if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) || seconds is < 1 or > AdminLimits.MostDrainSeconds)
            {
                return RefuseAsync(context, StatusCodes.Status400BadRequest, $"deadline takes 1 to {AdminLimits.MostDrainSeconds} seconds");
            }

            deadline = TimeSpan.FromSeconds(seconds);
        }

        logger.LogInformation("An operator at {Client} drains this node", context.Connection.RemoteIpAddress);
        return AnswerAsync(context, node.Drain(deadline), AdminJson.Default.AdminNode);
    }

    private static async Task UndrainAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        logger.LogInformation("An operator at {Client} ends the drain of this node", context.Connection.RemoteIpAddress);
        try
        {
            await AnswerAsync(context, await node.UndrainAsync(), AdminJson.Default.AdminNode);
        }
        catch (IOException exception) when (!context.Response.HasStarted)
        {
            await RefuseAsync(context, StatusCodes.Status409Conflict, exception.Message);
        }
    }

    private static Task RenewAsync(HttpContext context, IAdminNode node, ILogger logger)
    {
        if (!node.Renew(new AdminRenewal(Text(context, "serial"), Text(context, "key"))))
        {
            return RefuseAsync(context, StatusCodes.Status409Conflict, "this node does not use ACME; to renew a certificate in a file, replace the file");
        }

        logger.LogInformation("An operator at {Client} asks for a new certificate", context.Connection.RemoteIpAddress);
        return AnswerAsync(context, node.Certificates(), AdminJson.Default.AdminCertificates);
    }

    private static string? Text(HttpContext context, string name) => context.Request.Query[name].ToString() is { Length: > 0 } text ? text : null;
}

/// <summary>The body of every answer whose status is not 200.</summary>
/// <param name="Error">A text that says what went wrong, or how to correct the request.</param>
internal sealed record AdminError(string Error);
