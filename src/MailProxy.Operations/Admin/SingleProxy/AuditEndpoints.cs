using MailProxy.Operations.Audit;
using Microsoft.AspNetCore.Builder;
using static MailProxy.Operations.Admin.SingleProxy.QueryText;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Answers the requests about one proxy's audit, and audits the changes that a client asks of this proxy alone.</summary>
internal sealed class AuditEndpoints(AuditTrail audit, ILogger logger)
{
    /// <summary>For a client that has given no name.</summary>
    public const string Nameless = "an HTTP client";

    // These write their own line.
    private static readonly string[] Unaudited = [ProxyRequests.Mail.Path, ProxyRequests.AddAudit.Path];

    public void Map(WebApplication routes)
    {
        routes.Use(next => context => AuditAsync(context, next));
        routes.Serve(ProxyRequests.Audit, ReadAsync);
        routes.Serve(ProxyRequests.AddAudit, AddAsync);
    }

    /// <summary>Returns the name of a client's own token, or null if it has none.</summary>
    public static string? ProvenName(HttpContext context) => context.TokenName() is { } name ? NamedToken.Proven(name) : null;

    private async Task<List<AuditLine>> ReadAsync(LimitQuery query, HttpContext context)
    {
        var lines = await audit.ReadAsync(Limit(query.Limit, AuditTrail.Most));
        return context.Role() == AdminRole.Reader ? lines.ConvertAll(line => line.ForReader()) : lines;
    }

    private async Task<NodeChange> AddAsync(AuditEntry entry, HttpContext context)
    {
        if (entry is not { Operator: { } claimed, Command: { } command, Result: { } result })
        {
            throw Wrong($"give {ProxyRequests.AddAudit.BodyForm}");
        }

        await WriteAsync(ProvenName(context) ?? NamedToken.Claimed(claimed), context, command, result);
        return new(IsDone: true);
    }

    private async Task AuditAsync(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        var isChange = HttpMethods.IsPost(request.Method) && request.Path.StartsWithSegments("/v1") && context.GetEndpoint() is { } endpoint
            && endpoint.Metadata.GetMetadata<OnlyLooks>() is null && !Unaudited.Contains(request.Path.Value, StringComparer.OrdinalIgnoreCase);

        // Commands send the shared token. So no operator with a token of their own can hide behind the header.
        var isPartOfCommand = request.Headers.ContainsKey(AdminClient.AuditedHeader) && context.TokenName() is null;
        if (!isChange || isPartOfCommand)
        {
            await next(context);
            return;
        }

        var result = AuditResult.Interrupted;
        try
        {
            await next(context);
            var status = context.Response.StatusCode;
            result = status < StatusCodes.Status300MultipleChoices ? "done" : $"failed with status {status}";
        }
        finally
        {
            await WriteAsync(ProvenName(context) ?? Nameless, context, $"POST {request.Path}{request.QueryString}", result);
        }
    }

    private Task WriteAsync(string who, HttpContext context, string command, string result)
    {
        var client = context.Connection.RemoteIpAddress;
        logger.LogInformation("Audit: {Operator} at {Client} ran '{Command}': {Result}", who, client, PrintableText.Of(command, 1_000), PrintableText.Of(result));
        return audit.AddAsync(who, client, command, result);
    }
}
