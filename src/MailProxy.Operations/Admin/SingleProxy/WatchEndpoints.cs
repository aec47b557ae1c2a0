using MailProxy.Operations.Audit;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Pins;
using MailProxy.Proxy.History;
using MailProxy.Routing.Consul.Feeds;
using Microsoft.AspNetCore.Routing;
using static MailProxy.Operations.Admin.SingleProxy.QueryText;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Answers the requests about one proxy's problems, traffic, mail and routes.</summary>
internal sealed class WatchEndpoints(NodeWatch watch, AuditTrail audit, ILogger logger)
{
    // The names of parameters are read in any case, so the audit must find them in any case too.
    private static readonly HashSet<string> Searched =
        new(["to", "from", "message-id", "since", "until", "fate", "store", "client"], StringComparer.OrdinalIgnoreCase);

    private WatchedNode Node => watch.Node;

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.Serve(ProxyRequests.Problems, (_, context) => watch.LookAsync(ProxyRequests.Problems.NodeWait, context.RequestAborted));
        routes.Serve(ProxyRequests.Traffic, (query, _) => watch.Samples.Read(withDay: query.Day is not null));
        routes.Serve(ProxyRequests.Senders, (query, _) => watch.Senders(Limit(query.Limit, SendersRequest.Most)));
        routes.Serve(ProxyRequests.Mail, SearchAsync);
        routes.Serve(ProxyRequests.Places, TellPlacesAsync);
        routes.Serve(ProxyRequests.LostRoutes, FindLostAsync);
        routes.Serve(ProxyRequests.AcceptLoss, AcceptLoss);
        routes.Serve(ProxyRequests.NeedlessPins, JudgePinsAsync);
    }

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

    private async Task<PeerTables> TellPlacesAsync(NoQuery _, HttpContext context) => Node.Routing is RoutingService consul
        ? await consul.TellPeerAsync(ProxyRequests.Places.NodeWait, context.RequestAborted)
        : new(Node.Name, IsFromConsul: false, new Dictionary<string, long>());

    private async Task<List<LostKey>> FindLostAsync(NoQuery _, HttpContext context) =>
        Node.Routing is RoutingService consul ? [.. await consul.FindLostAsync(context.RequestAborted)] : [];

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
        var query = MailOperations.FilterOf(Text(asked.Fate, "fate")?.Split(',') ?? [], Text(asked.Store, "store"), Text(asked.Client, "client")) with
        {
            To = Text(asked.To, "to"),
            From = Text(asked.From, "from"),
            MessageId = Text(asked.MessageId, "message-id"),
            Since = Time(asked.Since, "since"),
            Until = Time(asked.Until, "until"),
            Limit = Limit(asked.Limit, MailRequest.Most),
        };
        var who = AuditEndpoints.ProvenName(context) ?? Text(asked.Operator, "operator") ?? AuditEndpoints.Nameless;
        var client = context.Connection.RemoteIpAddress;
        var words = string.Join(' ', context.Request.Query.Where(part => Searched.Contains(part.Key)).Select(part => $"--{part.Key}={part.Value}"));
        logger.LogInformation("Audit: {Operator} at {Client} searched this proxy's mail history: {Query}", who, client, words);
        await audit.AddAsync(who, client, $"{AuditLine.Search} {words}".TrimEnd(), "searched here");
        var found = Node.History is { } history ? await Task.Run(() => history.Search(query), context.RequestAborted) : null;
        return new NodeMail(found) { Now = Node.Time.GetUtcNow(), TakesMail = Node.TakesMail() };
    }
}

/// <param name="IsDone">False if this proxy had nothing to change.</param>
internal sealed record NodeChange(bool IsDone)
{
    public bool IsForgottenAtRestart { get; init; }
}

/// <param name="Found">Null if the proxy keeps no history.</param>
internal sealed record NodeMail(FoundMail? Found)
{
    /// <summary>The proxy's clock.</summary>
    public DateTimeOffset Now { get; init; }

    /// <summary>False if the proxy has no listener for SMTP or LMTP, and so needs no history. Null from version 1.2.0.</summary>
    public bool? TakesMail { get; init; }
}
