using MailProxy.Certificates;
using Microsoft.AspNetCore.Routing;
using static MailProxy.Operations.Admin.SingleProxy.QueryText;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Answers the requests about one proxy's state, sessions, logins and certificates.</summary>
internal sealed class AdminEndpoints(IAdminNode node, ILogger logger)
{
    private const int UsualLimit = 100;

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.Serve(ProxyRequests.Node, node.Report);
        routes.Serve(ProxyRequests.Cluster, node.Cluster);
        routes.Serve(ProxyRequests.Drain, Drain);
        routes.Serve(ProxyRequests.Undrain, UndrainAsync);
        routes.Serve(ProxyRequests.Reload, (_, _) => node.ReloadAsync());
        routes.Serve(ProxyRequests.Certificates, node.Certificates);
        routes.Serve(ProxyRequests.Renew, Renew);
        routes.Serve(ProxyRequests.Sessions, SessionsAsync);
        routes.Serve(ProxyRequests.Kick, KickAsync);
        routes.Serve(ProxyRequests.Logins, node.Logins);
        routes.ServeStream(ProxyRequests.Trace, TraceAsync);
        routes.Serve(ProxyRequests.User, UserAsync);
        routes.Serve(ProxyRequests.Unblock, UnblockAsync);
        routes.Serve(ProxyRequests.Flush, Flush);
    }

    private async Task<AdminSessionPage> SessionsAsync(SessionsQuery query, HttpContext context)
    {
        // An empty limit is a mistake too.
        var limit = UsualLimit;
        if (context.Request.Query.ContainsKey(nameof(query.Limit)))
        {
            limit = NumberOf(query.Limit, int.MaxValue) ?? throw Wrong("limit takes a number above 0");
        }

        if (query.User?.Length > LongestValue)
        {
            throw Wrong($"user takes a name of at most {LongestValue} characters");
        }

        var filter = new AdminSessionFilter(query.Store, query.Client, query.Protocol);
        return node.Sessions(await NameAsync(query.User, context), query.After, limit, filter);
    }

    private async Task<AdminKicked> KickAsync(KickQuery query, HttpContext context)
    {
        var kicked = query switch
        {
            { User.Length: <= LongestValue, Id: null } => node.KickUser(await node.NameAsync(query.User, context.RequestAborted)),
            { User: null, Id.Length: <= LongestValue } => node.KickSession(query.Id),
            _ => throw Wrong("give either user=NAME or id=SESSION"),
        };
        logger.LogInformation(
            "An operator at {Client} ended {Count} sessions of {Whom}", context.Connection.RemoteIpAddress, kicked.Sessions,
            query.User ?? query.Id);
        return kicked;
    }

    private async Task<string?> NameAsync(string? typed, HttpContext context) =>
        typed is null ? null : await node.NameAsync(typed, context.RequestAborted);

    private Task<AdminUser> UserAsync(WhyQuery query, HttpContext context)
    {
        IPAddress? client = null;
        if (query.Name is not { Length: <= LongestValue }
            || query.Protocol is not (null or "imap" or "pop3" or "submission" or "sieve")
            || (query.Client is not null && !IPAddress.TryParse(query.Client, out client)))
        {
            throw Wrong("give name=USER, and optionally protocol=imap, pop3, submission or sieve, and client=ADDRESS");
        }

        return node.UserAsync(query.Name, query.Protocol, client, context.RequestAborted);
    }

    // The answer has a JSON object on each line, and ends after the given time.
    private async Task TraceAsync(TraceQuery query, HttpContext context)
    {
        var (user, text) = (query.User, query.Client);
        var client = text is null ? null : AdminTraceFilter.NetworkOf(text);
        if ((user is null && text is null) || user?.Length > LongestValue || (text is not null && client is null)
            || NumberOf(query.Seconds ?? "300", AdminLimits.MostTraceSeconds) is not { } seconds)
        {
            throw Wrong(
                $"give user=NAME, client=ADDRESS or client=NETWORK/BITS, and optionally seconds, at most {AdminLimits.MostTraceSeconds}");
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
        try
        {
            await foreach (var line in node.TraceAsync(new AdminTraceFilter(user, client), BeginAsync, end.Token))
            {
                await JsonSerializer.SerializeAsync(context.Response.Body, line, ProxyRequests.Trace.Json, end.Token);
                await context.Response.Body.WriteAsync("\n"u8.ToArray(), end.Token);
                await context.Response.Body.FlushAsync(end.Token);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The trace ends normally: its requested duration is over, or the operator has disconnected.
        }
    }

    private async Task<AdminUnblocked> UnblockAsync(UnblockQuery query, HttpContext context)
    {
        var (user, text) = query;
        IPAddress? client = null;
        if ((user is null && text is null) || user?.Length > LongestValue || (text is not null && !IPAddress.TryParse(text, out client)))
        {
            throw Wrong("give user=NAME, client=ADDRESS, or both");
        }

        var unblocked = await node.UnblockAsync(await NameAsync(user, context), client);
        logger.LogInformation(
            "An operator at {Client} unblocks {Whom}", context.Connection.RemoteIpAddress, string.Join(" and ", new[] { user, text }.OfType<string>()));
        return unblocked;
    }

    private AdminFlushed Flush(UserQuery query, HttpContext _)
    {
        if (query.User is not { Length: <= LongestValue })
        {
            throw Wrong("give user=NAME");
        }

        return node.Flush(query.User);
    }

    private AdminNode Drain(DrainQuery query, HttpContext context)
    {
        TimeSpan? deadline = null;
        if (query.Deadline is not null)
        {
            var seconds = NumberOf(query.Deadline, AdminLimits.MostDrainSeconds)
                ?? throw Wrong($"deadline takes 1 to {AdminLimits.MostDrainSeconds} seconds");
            deadline = TimeSpan.FromSeconds(seconds);
        }

        logger.LogInformation("An operator at {Client} drains this node", context.Connection.RemoteIpAddress);
        return node.Drain(deadline);
    }

    private Task<AdminNode> UndrainAsync(NoQuery _, HttpContext context)
    {
        logger.LogInformation("An operator at {Client} ends the drain of this node", context.Connection.RemoteIpAddress);
        return node.UndrainAsync();
    }

    private AdminCertificates Renew(RenewQuery query, HttpContext context)
    {
        if (!node.Renew(new AdminRenewal(query.Serial, query.Key)))
        {
            throw new OperationException("this node does not use ACME; to renew a certificate in a file, replace the file");
        }

        logger.LogInformation("An operator at {Client} asks for a new certificate", context.Connection.RemoteIpAddress);
        return node.Certificates();
    }
}
