using MailProxy.Proxy.History;

namespace MailProxy.Operations.Mail;

/// <summary><c>mailproxy mail</c> and <c>senders</c>.</summary>
internal static class MailOperations
{
    public static async Task<MailAnswer> SearchAsync(OperationCall call, MailRequest request)
    {
        var (zone, began) = (OperatorZone.Find(request.Zone) ?? call.Zone, call.Cluster.Time.GetUtcNow());
        var range = TimeRange.Of(request.Since, request.Until, began, zone);
        if (range.Since is { } since && since >= (range.Until ?? began + call.Cluster.Settings.Watch.ClockOffset))
        {
            var end = range.Until is { } until ? OperatorZone.Format(until, zone) : "now";
            throw new OperationException($"No time lies between {OperatorZone.Format(since, zone)} and {end}. Check --since and --until.") { IsUsage = true };
        }

        var query = new HistoryQuery(
            $"{request.Limit}", request.To, request.From, request.MessageId, TextOf(range.Since), TextOf(range.Until), PrintableText.Of(call.Operator),
            request.Fate.Count == 0 ? null : string.Join(',', request.Fate), request.Store, request.Client);
        var stopped = StoppedProxies.ListAsync(call);
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Mail.With(query), call.Stop);
        var ended = call.Cluster.Time.GetUtcNow();
        var told = answers.Where(answer => answer.Value is not null).Select(answer => (answer.Proxy.Node, answer.Value!.Found, answer.Value.Now)).ToList();
        var lines = told.SelectMany(one => (one.Found?.Records ?? []).Reverse().Select(record => new MailLine(one.Node, record)))
            .OrderBy(line => line.Record.Time).ToList();
        return new(
            [.. lines.TakeLast(request.Limit)], lines.Count > request.Limit || told.Exists(one => one.Found is { HasMore: true }),
            told.ConvertAll(one => new HistoryReach(one.Node, one.Found is not null, one.Found?.KnownSince)
            {
                ClockSeconds = ClockOf(one.Now),
                KnowsGaps = one.Found is not { Gaps: null },
            }),
            [.. answers.Unanswered(), .. (await stopped).RunningAfter(range.Since)])
        {
            Since = range.Since?.ToUniversalTime(),
            Until = range.Until?.ToUniversalTime(),
            LeftOut = told.Sum(one => one.Found?.LeftOut ?? 0),
            Gaps = [.. answers.SelectMany(GapsOf)],
            Zone = zone,
        };

        double? ClockOf(DateTimeOffset now) => Status.ClockOffsets.Of(now, began, ended) is var off && off.Duration() > call.Cluster.Settings.Watch.ClockOffset
            ? Math.Round(off.TotalSeconds)
            : null;
    }

    /// <summary>Returns a query that has only these filters.</summary>
    /// <exception cref="OperationException">A fate or the client is wrong.</exception>
    public static MailQuery FilterOf(IEnumerable<string> fates, string? store, string? client) => new(null, null, null, null, null, 0)
    {
        Fates = MailRequest.FatesOf(fates) ?? throw QueryText.Wrong("fate takes names such as refused or deferred"),
        Store = store,
        Client = client is null ? null : AdminTraceFilter.NetworkOf(client) ?? throw QueryText.Wrong("client takes an address or a network"),
    };

    public static async Task<SendersAnswer> ListSendersAsync(OperationCall call, SendersRequest request)
    {
        // Each proxy lists more than is shown, because a user's mail is spread over the proxies.
        var query = new LimitQuery($"{Math.Min(SendersRequest.Most, request.Limit * 5)}");
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Senders.With(query), call.Stop);
        return new([.. SendersAnswer.Add(answers.Values().SelectMany(lines => lines)).Take(request.Limit)], answers.Unanswered());
    }

    internal static IEnumerable<NodeGap> GapsOf(NodeAnswer<NodeMail> answer)
    {
        IEnumerable<RecordGap> gaps = answer.Value switch
        {
            null => [],
            { Found: { } found } => found.Gaps ?? [],
            var node when node.TakesMail ?? !answer.Proxy.ServesNobody => [new(GapCause.NotKept, null, null) { Detail = "set History:Folder" }],
            _ => [],
        };
        return gaps.Select(gap => NodeGap.Of(answer.Proxy.Node, gap));
    }

    private static string? TextOf(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
