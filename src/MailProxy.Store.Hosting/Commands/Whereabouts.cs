using MailProxy.Routing;
using MailProxy.Routing.Rules;
using MailProxy.Store.Http;

namespace MailProxy.Store.Hosting.Commands;

/// <summary>
/// Decides for a restore who has moved away since the backup. A pin is proof, and so is another store that serves the user after a move. A domain's key or a
/// slot is none: a home in the directory would override it, and a store cannot read the directory.
/// </summary>
/// <param name="own">The store that is being restored.</param>
/// <param name="routeOf">Returns the rule that decides for a user without a home, or null if there is none.</param>
/// <param name="stores">The other stores that Consul lists.</param>
internal sealed class Whereabouts(string own, Func<string, RuleLook?> routeOf, IReadOnlyList<OtherStore> stores)
{
    private const int MostNamed = 10;

    // Stands for a move whose id nobody has told.
    private const string UnknownMove = "restored";

    private readonly List<string> _named = [];
    private long _doubtful;

    /// <summary>A warning about the users who are served although they may have moved, or null if there are none.</summary>
    public string? Doubts => _doubtful == 0 ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"Users who may live at another store, and whom this restore does not refer there: {_doubtful:N0}, such as {string.Join(", ", _named)}. "
        + $"Run mailproxy locate --all when the store serves.");

    /// <summary>Returns null if the store is to serve the user.</summary>
    /// <param name="origin">The store that wrote the backup, or null if that is not known.</param>
    public Departure? Judge(string user, string? origin)
    {
        var route = routeOf(user);
        var routed = stores.FirstOrDefault(store => store.Id == route?.Store);

        // Whoever is still at the backup's store has not moved: the operator is bringing that store's mail here.
        var isAway = route?.Store is not null && route.Store != own && route.Store != origin;
        var arrivals = stores.Where(store => store.Id != origin && store.RecordOf(user) is { HasLeft: false }).ToList();
        if (route is not { Rule: RouteReason.Pin, Store: { } pinned })
        {
            if (arrivals.Count > 0)
            {
                return To(arrivals.Find(store => store == routed) ?? arrivals[0], user);
            }

            return Serve(user, isDoubtful: isAway && routed?.Moved is null);
        }

        if (!isAway)
        {
            return Serve(user, isDoubtful: arrivals.Count > 0);
        }

        // The pin is older than the user's last move, or it may name the lost store whose backup this is.
        if (routed?.RecordOf(user) is { HasLeft: true } || (origin is null && routed is not { IsOnline: true }))
        {
            return Serve(user, isDoubtful: true);
        }

        return routed is null ? new(UnknownMove, new(pinned, "", null, null, null)) : To(routed, user);
    }

    private static Departure To(OtherStore store, string user) => new(store.RecordOf(user)?.Move ?? UnknownMove, store.Target);

    private Departure? Serve(string user, bool isDoubtful)
    {
        if (isDoubtful && ++_doubtful <= MostNamed)
        {
            _named.Add(PrintableText.Of(user));
        }

        return null;
    }
}

/// <param name="Moved">Who has moved to or from the store. Null if it does not tell.</param>
internal sealed record OtherStore(FenceTarget Target, bool IsOnline, IReadOnlyDictionary<string, MovedUser>? Moved)
{
    public string Id => Target.Store;

    public MovedUser? RecordOf(string user) => Moved?.GetValueOrDefault(user);
}
