using MailProxy.Routing.Rules;

namespace MailProxy.Setup.Connections;

/// <summary>Finds a user of each store. A trial must log in only where the user lives, because a login can make a mailbox.</summary>
internal sealed class UserSample(IRouter router, TrialReport report)
{
    // Each costs a request to the directory.
    private const int MostUsers = 200;

    private const string Advice =
        "Route the user's domain with 'mailproxy domain move', make slots with 'mailproxy slots rebalance', or correct the home.";

    private readonly Dictionary<string, RoutedUser> _users = [];

    public RoutedUser? At(string store) => _users.GetValueOrDefault(store);

    /// <param name="named">If empty, the first users of the directory's list are taken.</param>
    public async Task TakeAsync(IDirectoryProvider directory, IReadOnlyList<string> named)
    {
        var names = named.Count > 0 ? named : [.. (await directory.ListUsersAsync(report.Stop)).Names?.Take(MostUsers) ?? []];
        var (found, unrouted) = (0, new List<string>());
        foreach (var name in names)
        {
            if ((await directory.LookUpAsync(name, report.Stop)).Users is not [var user])
            {
                if (named.Count > 0)
                {
                    report.Add($"the user {PrintableText.Of(name)}", "the directory does not have this user", "Correct --login.");
                }

                continue;
            }

            found++;
            var route = router.Route(user.Name, user.Home);
            if (route.Outcome == RouteOutcome.NoRoute)
            {
                unrouted.Add(user.Name);
            }
            else if (route is { Outcome: RouteOutcome.Routed, Store: { } server })
            {
                _users.TryAdd(server.Id, new(user, server));
            }
        }

        if (found > 0)
        {
            var problem = unrouted.Count == 0 ? null : $"no known store for {unrouted.Count} of them, such as {unrouted[0]}";
            report.Add($"the routes of {Amount.Of(found, "user")}", problem, Advice);
        }
    }
}

/// <param name="Server">The store, with only those servers that may open this user's mail.</param>
internal sealed record RoutedUser(DirectoryUser Entry, StoreNode Server)
{
    /// <summary>The user's name at the store.</summary>
    public string Name => Entry.Login?.Name ?? Entry.Name;
}
