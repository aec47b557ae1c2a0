namespace MailProxy.Operations.Sessions;

/// <summary><c>mailproxy sessions</c>, <c>logins</c> and <c>trace</c>.</summary>
internal static class SessionOperations
{
    private const int Minutes = 60;

    public static async Task<SessionsAnswer> ListAsync(OperationCall call, SessionsRequest request)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(
            request.Node, (client, at, token) => SessionSearch.ReadAsync(client, at, request, token), call.Stop);
        return new(
            [.. answers.SelectMany(answer => (answer.Value?.Sessions ?? []).Select(session => SessionLine.Of(answer.Proxy.Node, session)))],
            answers.Sum(answer => answer.Value?.Total ?? 0), answers.Unanswered());
    }

    /// <summary>
    /// Ends sessions at all proxies. If a session is in the middle of a mail command, its proxy first lets that command finish. Then the proxy sends the
    /// protocol's last line, such as <c>* BYE</c>. If the session has not ended after Limits:Goodbye, the proxy just closes the connection.
    /// </summary>
    public static async Task<KickAnswer> KickAsync(OperationCall call, KickRequest request)
    {
        var user = request.User?.ToLowerInvariant();
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Kick.With(new(user, request.Id)), call.Stop);
        KickedAt[] nodes = [.. answers.Select(answer => new KickedAt(answer.Proxy.Node, answer.Value?.Sessions, answer.Problem))];
        return new(nodes.Sum(node => node.Kicked ?? 0), nodes) { User = user, Id = request.Id };
    }

    public static async Task<LoginsAnswer> CountLoginsAsync(OperationCall call, LoginsRequest _)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Logins.AskAsync, call.Stop);
        var clients = answers.Values().SelectMany(node => node.Clients).GroupBy(one => one.Client)
            .Select(same => new AdminGuesser(same.Key, same.Sum(one => one.Logins), same.Max(one => one.Names), same.Max(one => one.Last)));
        return new(Add(answers.Values(), call.Cluster.Time.GetUtcNow()), answers.Unanswered())
        {
            Clients = [.. clients.OrderByDescending(one => one.Logins).Take(10)],
        };
    }

    /// <summary>Reports what mail programs, proxies and stores say to each other until login, at all proxies at once. Passwords are left out.</summary>
    public static async Task<Ended> TraceAsync(OperationCall call, TraceRequest request)
    {
        var nodes = call.Cluster.Proxies;
        if (call.Remarks is not null)
        {
            await call.Notes.WriteLineAsync($"Waiting for logins, for {request.Seconds} s. Ctrl-C ends this.");
        }

        try
        {
            var query = new TraceQuery($"{request.Seconds}", request.User, request.Client);
            var answers = await nodes.FollowAsync(
                (admin, node, at, token) => ProxyRequests.Trace.FollowAsync(admin, at, query, line => Report(node, line), token), call.Stop);
            return new(IsDone: true) { Unanswered = answers.Unanswered() };
        }
        catch (OperationCanceledException) when (call.Stop.IsCancellationRequested)
        {
            return new(IsDone: true);
        }

        void Report(string node, AdminTraceLine line) =>
            call.Report(new TraceLine(node, line.Time, line.Milliseconds, line.Session, line.From, line.To.Length > 0 ? line.To : null, line.Text));
    }

    // Adds up the logins of all proxies for each minute of the last hour, including minutes without logins.
    private static IReadOnlyList<AdminLoginMinute> Add(IReadOnlyList<AdminLogins> nodes, DateTimeOffset now)
    {
        var last = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerMinute), TimeSpan.Zero);
        var known = nodes.SelectMany(node => node.Minutes).ToLookup(minute => minute.Minute);
        return
        [
            .. Enumerable.Range(0, Minutes).Select(index => last.AddMinutes(index + 1 - Minutes)).Select(
                minute => new AdminLoginMinute(minute, known[minute].Sum(one => one.Served), LoginsAnswer.Failed(known[minute]))),
        ];
    }
}
