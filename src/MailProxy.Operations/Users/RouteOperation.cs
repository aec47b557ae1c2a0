using MailProxy.MoveApi;
using MailProxy.Operations.Pins;

namespace MailProxy.Operations.Users;

/// <summary>
/// <c>mailproxy route USER</c>: finds the store of a user, the result of every routing rule, and how the proxy connects to the store. The command asks the
/// directory and Consul as a proxy does.
/// </summary>
internal static class RouteOperation
{
    // If Consul has no leader, it needs 7 seconds to report this. The command waits for 15 seconds, so that the operator sees the error.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    public static async Task<RouteAnswer> FindAsync(OperationCall call, RouteRequest request)
    {
        var (cluster, name, protocol) = (call.Cluster, request.User, request.Protocol);
        if (cluster.Settings.Routing is { Mode: RoutingMode.Static, Stores.Count: 0 })
        {
            throw new OperationException(
                $"Routing:Stores is empty: the service in Directory:HttpAuth names the server at each login. To ask it: mailproxy user test {ShellWord.Of(name)}");
        }

        using var timeout = new CancellationTokenSource(Patience, call.Cluster.Time);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        var routing = cluster.Routing;
        IDirectoryProvider? directory = null;
        try
        {
            directory = await cluster.DirectoryAsync(patience.Token);
            var found = await directory.LookUpAfreshAsync(name, patience.Token);
            if (found.Outcome != LookupOutcome.Found)
            {
                var pins = found.Outcome == LookupOutcome.TemporarilyUnavailable
                    ? []
                    : await FindPinsWithoutEffectAsync(call, directory, [name], await IsReadyAsync(), patience.Token);
                throw NotFound(name, found, pins);
            }

            var isReady = await IsReadyAsync();
            var reports = isReady ? null : await KnownRoutes.AskAsync(cluster, found.Users, protocol, patience.Token);
            IReadOnlyList<NodeAnswer<AdminNode>> proxies = [];
            if (reports is null)
            {
                await (isReady ? Task.CompletedTask : RoutingReadiness.WaitAsync(routing, Patience, call.Notes, call.Cluster.Time, patience.Token));
                isReady = true;
                reports = [.. found.Users.Select(user => RouteInspection.Inspect(routing.Router, cluster.Settings.Stores, user, protocol))];
                proxies = call.Remarks is null ? [] : await UnreachableStores.AskAsync(call);
            }

            for (var index = 0; index < reports.Length && protocol is not (MailProtocol.Mx or MailProtocol.Lmtp); index++)
            {
                reports[index] = WithAccount(reports[index], await directory.InspectAsync(reports[index].User, ProtocolNames.Of(protocol), patience.Token));
            }

            var isServerOnly = request.Server && call.Remarks is not null;
            if (isServerOnly && reports is [{ Dial: null, Problem: { } problem }])
            {
                throw new OperationException($"{reports[0].User} has no server now. {problem}");
            }

            if (!isServerOnly && reports.Length > 0)
            {
                var pins = await FindPinsWithoutEffectAsync(call, directory, [name, .. found.Users.Select(user => user.Name)], isReady, patience.Token);
                reports[0] = reports[0] with { PinsWithoutEffect = pins.Count == 0 ? null : pins };
            }

            return new(reports) { IsServerOnly = isServerOnly, Elsewhere = found.Elsewhere, Proxies = proxies };
        }
        catch (Exception exception) when (exception is TimeoutException || (exception is OperationCanceledException && !call.Stop.IsCancellationRequested))
        {
            throw new OperationException(
                $"No answer within {Patience.TotalSeconds:0} s: {routing.Detail}; directory: {(directory is null ? "not started" : directory.Unreadiness ?? "ready")}");
        }

        // A running proxy may use saved routes, which its source does not count as loaded.
        async Task<bool> IsReadyAsync() =>
            routing.Router.Unreadiness is null || await RoutingReadiness.IsSoonReadyAsync(routing, call.Cluster.Time, patience.Token);
    }

    // Only 'mailproxy pins' asks the directory about all pins, and so finds those for a user's other aliases.
    private static async Task<List<string>> FindPinsWithoutEffectAsync(
        OperationCall call, IDirectoryProvider directory, IEnumerable<string> names, bool hasRoutes, CancellationToken stop)
    {
        if (!hasRoutes)
        {
            await call.Notes.WriteLineAsync(
                "Pins without effect were not looked for, because Consul has not sent the routes yet. 'mailproxy pins' names them.");
            return [];
        }

        var meant = names.Select(PinEffect.Decode).SelectMany(name => new[] { name, name.Split('@')[0] }).ToHashSet();
        var keys = (call.Cluster.Routing as RoutingService)?.Pins.Names ?? [];
        var similar = keys.Where(
            key => PinEffect.Decode(key) is var decoded && (meant.Contains(decoded) || meant.Contains(AddressRule.WithoutList(decoded).Address)));
        var effects = await new PinCheck(directory, TextWriter.Null, call.Cluster.Time).RunAsync([.. similar.Order(StringComparer.Ordinal)], stop);
        return [.. effects.Where(effect => effect.IsWithoutEffect).Select(effect => effect.ToText())];
    }

    private static OperationException NotFound(string name, LookupResult found, List<string> pins) => new(found.Outcome switch
    {
        LookupOutcome.TemporarilyUnavailable => $"The directory does not answer: {found.Detail}",
        LookupOutcome.NotOurDomain => $"The domain of '{name}' is not served here.",
        _ => $"There is no user or alias '{name}'.",
    } + (LoginName.BlankOf(name) is { } blank ? $"\nIt has {blank}." : "") + string.Concat(pins.Select(sentence => $"\n{sentence}")));

    // The account's state matters only for logins: mail for a disabled account is still delivered.
    private static RouteReport WithAccount(RouteReport report, AuthenticationResult account) => account.Outcome switch
    {
        AuthenticationOutcome.Disabled => report with { Problem = $"logins are refused: the account is disabled ({account.Detail})" },
        AuthenticationOutcome.Expired => report with { Problem = $"logins are refused: the password has expired ({account.Detail})" },
        _ => report,
    };
}

public sealed record RouteRequest : Request<RouteAnswer>
{
    [Argument("USER", "A user's name, or any address. For an alias, all its users are shown.")]
    public required string User { get; init; }

    [Option("As a client of this protocol.")]
    public MailProtocol Protocol { get; init; } = MailProtocol.Imap;

    [Option("Only the address of the server that has the user.")]
    public bool Server { get; init; }
}
