namespace MailProxy.Operations.Mail;

/// <summary><c>mailproxy mail</c> and <c>senders</c>.</summary>
internal static class MailOperations
{
    public static async Task<MailAnswer> SearchAsync(OperationCall call, MailRequest request)
    {
        string? Time(string? text) => MailRequest.TimeOf(text, call.Cluster.Time.GetUtcNow())?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        var query = new HistoryQuery(
            $"{request.Limit}", request.To, request.From, request.MessageId, Time(request.Since), Time(request.Until),
            PrintableText.Of(call.Operator));
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Mail.With(query), call.Stop);
        var told = answers.Where(answer => answer.Value is not null).Select(answer => (answer.Proxy.Node, answer.Value!.Found)).ToList();
        var lines = told.SelectMany(one => (one.Found?.Records ?? []).Reverse().Select(record => new MailLine(one.Node, record)))
            .OrderBy(line => line.Record.Time).ToList();
        return new(
            [.. lines.TakeLast(request.Limit)], lines.Count > request.Limit || told.Exists(one => one.Found is { HasMore: true }),
            told.ConvertAll(one => new HistoryReach(one.Node, one.Found is not null, one.Found?.KnownSince)), answers.Unanswered());
    }

    public static async Task<SendersAnswer> ListSendersAsync(OperationCall call, SendersRequest request)
    {
        // Each proxy lists more than is shown, because a user's mail is spread over the proxies.
        var query = new SendersQuery($"{Math.Min(SendersRequest.Most, request.Limit * 5)}");
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Senders.With(query), call.Stop);
        return new([.. SendersAnswer.Add(answers.Values().SelectMany(lines => lines)).Take(request.Limit)], answers.Unanswered());
    }
}
