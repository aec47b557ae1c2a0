using System.Collections.Concurrent;
using MailProxy.Operations.Users;
using MailProxy.Routing.Rules;
using Microsoft.AspNetCore.Routing;
using static MailProxy.Operations.Admin.SingleProxy.QueryText;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Answers the requests about what one proxy's directory says.</summary>
internal sealed class DirectoryEndpoints(WatchedNode node, ILogger logger)
{
    private const int AtOnce = 8;
    private const int ToldAddresses = 16;
    private const int MostDisputed = 4;

    // They are asked about again, so that the problem stays until the directories agree.
    private volatile IReadOnlyList<string> _disputed = [];

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.Serve(ProxyRequests.Users, (query, _) => FindUsers(Text(query.Part, "part") ?? ""));
        routes.Serve(ProxyRequests.UserStates, StatesAsync);
        routes.Serve(ProxyRequests.Directory, LookUpAsync);
        routes.Serve(ProxyRequests.AcceptUserLoss, AcceptLossAsync);
    }

    private static IReadOnlyList<string> NamesOf(NamesQuery query) =>
        query.Names is { Count: <= NamesQuery.Most } names && names.All(name => name is { Length: > 0 and <= LongestValue })
            ? names
            : throw Wrong($"give {NamesQuery.Form}, with at most {NamesQuery.Most} names");

    // Two directories agree if an address leads to the same users, with the same homes.
    private static string? MeaningOf(LookupResult found) => found.Outcome switch
    {
        LookupOutcome.TemporarilyUnavailable => null,
        LookupOutcome.Found => Digests.Of(
            string.Join('\n', found.Users.Select(user => $"{user.Name} {user.Home}").Concat(found.Elsewhere).Order(StringComparer.Ordinal))),
        _ => NodeDirectory.Unknown,
    };

    private List<string> FindUsers(string part) =>
    [
        .. (node.Directory.ListUsers() ?? []).Concat(node.Proxy.Sessions.Users())
            .Concat(node.Routing.Router.Locks.Keys.Where(name => !LockNames.IsDomain(name)))
            .Where(user => user.Contains(part, StringComparison.OrdinalIgnoreCase)).Distinct().Take(NamesQuery.Most + 1),
    ];

    private async Task<List<UserLine>> StatesAsync(NamesQuery query, HttpContext context)
    {
        var names = NamesOf(query);
        var takesPasswords = (node.Directory.Takes & CredentialKinds.Passwords) != 0;
        var accounts = await AskAsync(takesPasswords ? names : [], (name, limit) => node.Directory.InspectAsync(name, "imap", limit), context);
        return [.. names.Select(name => LineOf(name, accounts.GetValueOrDefault(name)))];
    }

    private UserLine LineOf(string name, AuthenticationResult? account)
    {
        var route = account is { User: { } user } && (!account.IsUntold || user.IsOfStore) ? node.Proxy.RouteOf(user, MailProtocol.Imap) : null;
        var state = account switch
        {
            _ when LockNames.Find(node.Routing.Router.Locks, name) is not null => "locked",
            _ when route?.Outcome == RouteOutcome.Held => "held",
            null or { IsUntold: true } or { Outcome: AuthenticationOutcome.TemporarilyUnavailable } => null,
            { Outcome: AuthenticationOutcome.Disabled } => "disabled",
            { Outcome: AuthenticationOutcome.Expired } => "expired",
            { Outcome: AuthenticationOutcome.NoSuchUser } => "unknown",
            _ => "active",
        };
        return new(name, route?.Store, state);
    }

    private async Task<NodeDirectory> LookUpAsync(NamesQuery query, HttpContext context)
    {
        var names = NamesOf(query);
        if (!node.Settings().ComparesDirectory)
        {
            return new(new Dictionary<string, string>(), [], []);
        }

        if (query.AreDisputed && context.Role() == AdminRole.Operator)
        {
            _disputed = [.. names.Take(MostDisputed)];
        }

        var found = await AskAsync(names, node.Directory.LookUpAfreshAsync, context);
        var meanings = found.Where(one => MeaningOf(one.Value) is not null).ToDictionary(one => one.Key, one => MeaningOf(one.Value)!);
        var last = node.Proxy.UnknownAddresses.Last.Concat(node.Proxy.KnownUsers.SomeAddresses(ToldAddresses));
        return new(meanings, _disputed, [.. last.Where(name => name.Length is > 0 and <= LongestValue)]);
    }

    private async Task<AcceptedUsers> AcceptLossAsync(NoQuery _, HttpContext context)
    {
        logger.LogInformation("An operator at {Client} accepts the loss of users", context.Connection.RemoteIpAddress);
        return new(await node.Proxy.Bounces.AcceptAsync());
    }

    // A name whose answer does not come in time is left out.
    private async Task<Dictionary<string, T>> AskAsync<T>(
        IReadOnlyList<string> names, Func<string, CancellationToken, ValueTask<T>> ask, HttpContext context)
    {
        using var timeout = new CancellationTokenSource(ProxyRequests.Directory.NodeWait, node.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.RequestAborted);
        var answers = new ConcurrentDictionary<string, T>();
        var asking = Parallel.ForEachAsync(
            names, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = limit.Token },
            async (name, cancel) => answers[name] = await ask(name, cancel));
        await asking.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answers.ToArray().ToDictionary();
    }
}

/// <summary>The answer to <c>POST /v1/directory</c>.</summary>
/// <param name="Meanings">For each address: <see cref="Unknown"/>, or a digest of where it leads.</param>
/// <param name="Disputed">The addresses about which the directories have last differed.</param>
/// <param name="Last">Some of the proxy's last recipients, known and unknown.</param>
internal sealed record NodeDirectory(IReadOnlyDictionary<string, string> Meanings, IReadOnlyList<string> Disputed, IReadOnlyList<string> Last)
{
    public const string Unknown = "unknown";
}

/// <param name="Gone">How many of its last known users the proxy now takes for closed accounts.</param>
internal sealed record AcceptedUsers(int Gone);
