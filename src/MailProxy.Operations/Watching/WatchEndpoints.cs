using MailProxy.Operations.Mail;
using MailProxy.Operations.Pins;
using MailProxy.Proxy.History;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace MailProxy.Operations.Watching;

/// <summary>The requests below <c>/v1</c> about one proxy's problems, traffic, mail and locks. The read-only token may not send a POST.</summary>
internal sealed class WatchEndpoints(NodeWatch watch, AuditTrail audit, ILogger logger)
{
    private const int MostUsers = 50;

    // A mail address has at most 64 + 1 + 255 octets (RFC 5321 4.5.3.1).
    private const int LongestText = 320;

    // A change in Consul reaches a proxy within a second.
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(3);

    private WatchedNode Node => watch.Node;

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/problems", Answer(async context => await watch.LookAsync(context.RequestAborted)));
        routes.MapGet("/v1/traffic", Answer(_ => Done(watch.Samples.Read())));
        routes.MapGet("/v1/senders", Answer(context => Done(watch.Senders(Number(context, "limit", SendersRequest.Most)))));
        routes.MapGet("/v1/audit", Answer(_ => Done(audit.Read())));
        routes.MapGet("/v1/users", Answer(context => Done(FindUsers(Text(context, "part") ?? ""))));
        routes.MapGet("/v1/routes/lost", Answer(async context => Node.Routing is RoutingService consul ? await consul.FindLostAsync(context.RequestAborted) : []));
        routes.MapPost("/v1/routes/accept-loss", Answer(context => Done(AcceptLoss(context))));
        routes.MapPost("/v1/pins/needless", Answer(JudgePinsAsync));
        routes.MapPost("/v1/mail", Answer(SearchAsync));
        routes.MapPost("/v1/lock", Answer(context => SetLockAsync(context, Text(context, "note") ?? "")));
        routes.MapPost("/v1/unlock", Answer(context => SetLockAsync(context, null)));
    }

    private static Task<object> Done(object value) => Task.FromResult(value);

    private static RequestDelegate Answer(Func<HttpContext, Task<object>> find) => async context =>
    {
        object value;
        try
        {
            value = await find(context);
        }
        catch (Exception exception) when (exception is OperationException or ConsulException or IOException or UnauthorizedAccessException)
        {
            context.Response.StatusCode = exception is OperationException { IsUsage: true } ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
            value = new { error = exception.Message };
        }

        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsJsonAsync(value, OperationJson.Line, context.RequestAborted);
    };

    private static OperationException Wrong(string why) => new(why) { IsUsage = true };

    private static string? Text(HttpContext context, string name) => context.Request.Query[name].ToString() switch
    {
        "" => null,
        { Length: > LongestText } => throw Wrong($"{name} takes at most {LongestText} characters"),
        var text => text,
    };

    private static int Number(HttpContext context, string name, int most) =>
        int.TryParse(Text(context, name) ?? "100", NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= most
            ? number : throw Wrong($"{name} takes a number from 1 to {most}");

    private static DateTimeOffset? Time(HttpContext context, string name) => Text(context, name) is not { } text ? null
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time
        : throw Wrong($"{name} takes a time such as 2027-03-01T03:12:00Z");

    private List<string> FindUsers(string part) =>
    [
        .. (Node.Directory.ListUsers() ?? []).Concat(Node.Proxy.Sessions.Users()).Concat(Node.Routing.Router.Locks.Keys)
            .Where(user => user.Contains(part, StringComparison.OrdinalIgnoreCase)).Distinct().Take(MostUsers + 1),
    ];

    private NodeChange AcceptLoss(HttpContext context)
    {
        logger.LogInformation("An operator at {Client} gives up the routes that Consul has lost", context.Connection.RemoteIpAddress);
        return new((Node.Routing as RoutingService)?.AcceptLoss() == true);
    }

    private async Task<object> JudgePinsAsync(HttpContext context)
    {
        PinQuestion? question;
        try
        {
            question = await JsonSerializer.DeserializeAsync<PinQuestion>(context.Request.Body, OperationJson.Line, context.RequestAborted);
        }
        catch (JsonException)
        {
            question = null;
        }

        return question?.Pins?.Values.All(store => store is not null) == true
            ? await new PinWitness(Node).JudgeAsync(question, context.RequestAborted) : throw Wrong("""give {"pins":{"USER":"STORE"}}""");
    }

    // Each proxy audits a search itself, because a command in a terminal passes through no node's audit.
    private async Task<object> SearchAsync(HttpContext context)
    {
        var query = new MailQuery(
            Text(context, "to"), Text(context, "from"), Text(context, "message-id"), Time(context, "since"), Time(context, "until"),
            Number(context, "limit", MailRequest.Most));
        var (who, client) = (Text(context, "operator") ?? "an HTTP client", context.Connection.RemoteIpAddress);
        var words = string.Join(' ', context.Request.Query.Where(part => part.Key is "to" or "from" or "message-id" or "since" or "until").Select(part => $"--{part.Key}={part.Value}"));
        logger.LogInformation("Audit: {Operator} at {Client} searched this proxy's mail history: {Query}", who, client, words);
        audit.Add(who, client, $"mail {words}".TrimEnd(), "searched here");
        return new NodeMail(Node.History is { } history ? await Task.Run(() => history.Search(query), context.RequestAborted) : null);
    }

    // With Consul, the command has written the lock there, and this only waits until it has arrived.
    private async Task<object> SetLockAsync(HttpContext context, string? note)
    {
        var user = Text(context, "user") is { } name && !name.Any(char.IsControl) ? name.ToLowerInvariant() : throw Wrong("give user=NAME");
        var alone = Node.Routing as StaticRouting;
        logger.LogInformation("An operator at {Client} {Change} {User}", context.Connection.RemoteIpAddress, note is null ? "unlocks" : "locks", user);
        var isChange = alone is not null && alone.Locks.ContainsKey(user) == note is null;
        alone?.SetLock(user, note);
        for (var began = Node.Time.GetTimestamp(); Node.Routing.Router.Locks.ContainsKey(user) == note is null;)
        {
            await (Node.Time.GetElapsedTime(began) < LockPatience
                ? Task.Delay(20, context.RequestAborted) : throw new OperationException("the change has not reached this proxy from Consul. See 'mailproxy status'"));
        }

        // The user may have a new password by the time of the unlock. The old one must not work from the cache.
        Node.Directory.Forget(user);
        return new NodeChange(isChange) { IsForgottenAtRestart = alone is { KeepsLocks: false } };
    }
}

/// <param name="IsDone">False if this proxy had nothing to change.</param>
internal sealed record NodeChange(bool IsDone)
{
    public bool IsForgottenAtRestart { get; init; }
}

/// <param name="Found">Null if the proxy keeps no history.</param>
internal sealed record NodeMail(FoundMail? Found);
