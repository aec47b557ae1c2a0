namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy route USER</c>: shows the store of a user, the result of every routing rule, and how the proxy connects to the store. The command asks the
/// directory and Consul as a proxy does. The exit code is 0 if the user would be able to log in. It is 1 if the user would not, or if the directory or Consul
/// did not answer.
/// </summary>
internal static class RouteCommand
{
    // If Consul has no leader, it needs 7 seconds to report this. The command waits for 15 seconds, so that the operator sees the error.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "A user's name, or any address. For an alias, all its users are shown." };
        var protocol = new Option<MailProtocol>("--protocol") { Description = "As a client of this protocol.", DefaultValueFactory = _ => MailProtocol.Imap };
        var server = new Option<bool>("--server") { Description = "Only the address of the server that has the user." };
        return OperatorCommand.WithConfig(
            new Command("route", "Show the store of a user, and why.") { user, protocol, server },
            (parsed, config, isJson, stop) =>
                RouteAsync(config, parsed.GetRequiredValue(user), parsed.GetRequiredValue(protocol), isJson, parsed.GetValue(server), stop));
    }

    private static async Task<int> RouteAsync(ProxyConfig config, string name, MailProtocol protocol, bool isJson, bool isServer, CancellationToken stop)
    {
        if (config.Routing is { Mode: RoutingMode.Static, Stores.Count: 0 })
        {
            return await OperatorCommand.RefuseAsync(
                $"Routing:Stores is empty: the service in Directory:HttpAuth names the server at each login. To ask it: mailproxy user test {name}");
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(Patience);
        await using var directory = UserDirectoryFactory.Create(config.Directory, NullLoggerFactory.Instance, TimeProvider.System);
        await using IRoutingSource routing =
            config.Routing.Mode == RoutingMode.Static
                ? new StaticRouting(config.Routing) : new RoutingService(config.Consul, NullLoggerFactory.Instance, TimeProvider.System);
        try
        {
            routing.Start();
            await directory.StartAsync(patience.Token);
            var found = await directory.LookUpAsync(name, patience.Token);
            if (found.Outcome != LookupOutcome.Found)
            {
                await Terminal.Error.WriteLineAsync(found.Outcome switch
                {
                    LookupOutcome.TemporarilyUnavailable => $"The directory does not answer: {found.Detail}",
                    LookupOutcome.NotOurDomain => $"The domain of '{name}' is not served here.",
                    _ => $"There is no user or alias '{name}'.",
                });
                if (LoginName.BlankOf(name) is { } blank)
                {
                    await Terminal.Error.WriteLineAsync($"It has {blank}.");
                }

                return 1;
            }

            var reports = await RoutingReadiness.IsSoonReadyAsync(routing, TimeProvider.System, patience.Token)
                ? null : await KnownRoutes.AskAsync(config, found.Users, protocol, patience.Token);
            IReadOnlyList<NodeAnswer<AdminNode>> proxies = [];
            if (reports is null)
            {
                await RoutingReadiness.WaitAsync(routing, Patience, Terminal.Error, TimeProvider.System, patience.Token);
                reports = [.. found.Users.Select(user => RouteInspection.Inspect(routing.Router, config.Stores, user, protocol))];
                proxies = isJson ? [] : await UnreachableStores.AskAsync(config, stop);
            }

            for (var index = 0; index < reports.Length && protocol is not (MailProtocol.Mx or MailProtocol.Lmtp); index++)
            {
                reports[index] = WithAccount(reports[index], await directory.InspectAsync(reports[index].User, ProtocolNames.Of(protocol), patience.Token));
            }

            if (isServer && !isJson)
            {
                Terminal.Out.WriteLine(string.Join('\n', reports.Select(report => report.Dial?[..report.Dial.LastIndexOf(':')]).OfType<string>()));
                return Array.TrueForAll(reports, report => report.Dial is not null) ? 0 : 1;
            }

            var elsewhere = found.Elsewhere.Select(address => $"{address}: elsewhere, by the relay for other domains");
            Terminal.Out.WriteLine(
                isJson ? JsonSerializer.Serialize(reports, RouteJson.Settings)
                    : string.Join("\n\n", reports.Select(report => Text(report, proxies)).Concat(elsewhere)));
            return Array.TrueForAll(reports, report => report.Problem is null) ? 0 : 1;
        }
        catch (Exception exception) when (exception is TimeoutException || (exception is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return await OperatorCommand.RefuseAsync(
                $"No answer within {Patience.TotalSeconds:0} s: {routing.Detail}; directory: {directory.Unreadiness ?? "ready"}");
        }
    }

    // The account's state matters only for logins: mail for a disabled account is still delivered.
    private static RouteReport WithAccount(RouteReport report, AuthenticationResult account) => account.Outcome switch
    {
        AuthenticationOutcome.Disabled => report with { Problem = $"logins are refused: the account is disabled ({account.Detail})" },
        AuthenticationOutcome.Expired => report with { Problem = $"logins are refused: the password has expired ({account.Detail})" },
        _ => report,
    };

    private static string Text(RouteReport report, IReadOnlyList<NodeAnswer<AdminNode>> proxies) => string.Join('\n', [
        $"{report.User} by {report.Protocol}: {report.Store ?? "no store"}{(report.Problem is { } problem ? $". {problem}" : "")}",
        .. report.Rules.Select(rule => $"  {(rule.Decides ? "->" : "  ")} {rule.Rule,-13} {rule.Key}: {rule.Says}"),
        .. report.State is null ? Array.Empty<string>() : [$"  store  {report.Store}: {report.State}"],
        .. report.Server is null ? Array.Empty<string>() : [$"  server {report.Server}{(report.Place is { } place ? $", which has place {place}" : ", to which the user is pinned")}"],
        .. UnreachableStores.Describe(report.Store ?? "", proxies).Select(text => $"         {text}"),
        .. report.Addresses.Count < 2 ? Array.Empty<string>() : report.Addresses.Select((address, index) =>
            $"  {(index == 0 ? "addrs" : "     ")}  {address.Address}, weight {address.Weight}{(address.IsOut ? ", out" : "")}{(address.Detail.Length > 0 ? $" ({address.Detail})" : "")}"),
        .. report.Dial is null ? Array.Empty<string>() : [$"  dial   {report.Dial}, TLS {report.Tls}", $"  login  {report.Login}"],
    ]);
}
