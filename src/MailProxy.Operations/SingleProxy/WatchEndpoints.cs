using MailProxy.Operations.Mail;
using MailProxy.Operations.Pins;
using MailProxy.Proxy.History;
using MailProxy.Routing.Consul.Feeds;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using static MailProxy.Operations.SingleProxy.QueryText;

namespace MailProxy.Operations.SingleProxy;

/// <summary>Answers the requests about one proxy's problems, traffic, mail and locks.</summary>
internal sealed class WatchEndpoints(NodeWatch watch, AuditTrail audit, ILogger logger)
{
    private const int MostUsers = 50;

    // A change in Consul reaches a proxy within a second.
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LockPoll = TimeSpan.FromMilliseconds(20);

    private WatchedNode Node => watch.Node;

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.Serve(ProxyRequests.Problems, (_, context) => watch.LookAsync(context.RequestAborted));
        routes.Serve(ProxyRequests.Traffic, watch.Samples.Read);
        routes.Serve(ProxyRequests.Senders, (query, _) => watch.Senders(Limit(query.Limit, SendersRequest.Most)));
        routes.Serve(ProxyRequests.Audit, audit.Read);
        routes.Serve(ProxyRequests.Mail, SearchAsync);
        routes.Serve(ProxyRequests.Users, (query, _) => FindUsers(Text(query.Part, "part") ?? ""));
        routes.Serve(ProxyRequests.Lock, (query, context) => SetLockAsync(query.User, Text(query.Note, "note") ?? "", context));
        routes.Serve(ProxyRequests.Unlock, (query, context) => SetLockAsync(query.User, note: null, context));
        routes.Serve(ProxyRequests.LostRoutes, FindLostAsync);
        routes.Serve(ProxyRequests.AcceptLoss, AcceptLoss);
        routes.Serve(ProxyRequests.NeedlessPins, JudgePinsAsync);
    }

    private static string? Text(string? value, string name) =>
        value?.Length > LongestValue ? throw Wrong($"{name} takes at most {LongestValue} characters") : value;

    private static int Limit(string? value, int most) =>
        NumberOf(value ?? "100", most) ?? throw Wrong($"limit takes a number from 1 to {most}");

    private static DateTimeOffset? Time(string? value, string name)
    {
        if (Text(value, name) is not { } text)
        {
            return null;
        }

        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            throw Wrong($"{name} takes a time such as 2027-03-01T03:12:00Z");
        }

        return time;
    }

    private async Task<List<LostKey>> FindLostAsync(NoQuery _, HttpContext context) =>
        Node.Routing is RoutingService consul ? [.. await consul.FindLostAsync(context.RequestAborted)] : [];

    private List<string> FindUsers(string part) =>
    [
        .. (Node.Directory.ListUsers() ?? []).Concat(Node.Proxy.Sessions.Users()).Concat(Node.Routing.Router.Locks.Keys)
            .Where(user => user.Contains(part, StringComparison.OrdinalIgnoreCase)).Distinct().Take(MostUsers + 1),
    ];

    private NodeChange AcceptLoss(NoQuery _, HttpContext context)
    {
        logger.LogInformation("An operator at {Client} gives up the routes that Consul has lost", context.Connection.RemoteIpAddress);
        return new((Node.Routing as RoutingService)?.AcceptLoss() == true);
    }

    private Task<PinVerdict> JudgePinsAsync(PinQuestion question, HttpContext context)
    {
        if (question.Pins is null || question.Pins.Values.Any(store => store is null))
        {
            throw Wrong($"give {ProxyRequests.NeedlessPins.BodyForm}");
        }

        return new PinWitness(Node).JudgeAsync(question, context.RequestAborted);
    }

    // Each proxy audits a search itself, because a command in a terminal passes through no node's audit.
    private async Task<NodeMail> SearchAsync(HistoryQuery asked, HttpContext context)
    {
        var query = new MailQuery(
            Text(asked.To, "to"), Text(asked.From, "from"), Text(asked.MessageId, "message-id"),
            Time(asked.Since, "since"), Time(asked.Until, "until"), Limit(asked.Limit, MailRequest.Most));
        var (who, client) = (Text(asked.Operator, "operator") ?? "an HTTP client", context.Connection.RemoteIpAddress);
        var words = string.Join(' ', context.Request.Query.Where(part => part.Key is "to" or "from" or "message-id" or "since" or "until").Select(part => $"--{part.Key}={part.Value}"));
        logger.LogInformation("Audit: {Operator} at {Client} searched this proxy's mail history: {Query}", who, client, words);
        audit.Add(who, client, $"mail {words}".TrimEnd(), "searched here");
        return new NodeMail(Node.History is { } history ? await Task.Run(() => history.Search(query), context.RequestAborted) : null);
    }

    // With Consul, the command has written the lock there, and this only waits until it has arrived.
    private async Task<NodeChange> SetLockAsync(string? typed, string? note, HttpContext context)
    {
        if (Text(typed, "user") is not { } name || name.Any(char.IsControl))
        {
            throw Wrong("give user=NAME");
        }

        var user = name.ToLowerInvariant();
        var isLock = note is not null;
        bool IsDone() => Node.Routing.Router.Locks.ContainsKey(user) == isLock;

        var alone = Node.Routing as StaticRouting;
        logger.LogInformation("An operator at {Client} {Change} {User}", context.Connection.RemoteIpAddress, isLock ? "locks" : "unlocks", user);
        var isChange = alone is not null && !IsDone();
        alone?.SetLock(user, note);
        var began = Node.Time.GetTimestamp();
        while (!IsDone())
        {
            if (Node.Time.GetElapsedTime(began) >= LockPatience)
            {
                throw new OperationException("the change has not reached this proxy from Consul. See 'mailproxy status'");
            }

            await Task.Delay(LockPoll, Node.Time, context.RequestAborted);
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
