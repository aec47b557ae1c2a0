using MailProxy.Routing.Consul.Snapshot;

namespace MailProxy.Configuration;

/// <summary>Finds users whose home names no store, and users whose store depends on the order of a list. Contacts no server.</summary>
internal static class HomeReview
{
    public static IEnumerable<string> Find(ProxyConfig config) => FindUnknown(config).Concat(FindHomeless(config));

    /// <summary>Returns a note if only the directory's server knows whether users lack a home.</summary>
    public static IEnumerable<string> FindNotes(ProxyConfig config) =>
        FirstOfSeveral(config) is { } first && config.Directory.HasUnseenHomes() && !config.Directory.FindHomeless().Any()
            ? [$"Routing:Stores: users without a home {GoTo(first)}"]
            : [];

    private static IEnumerable<string> FindHomeless(ProxyConfig config) => FirstOfSeveral(config) is { } first
        ? config.Directory.FindHomeless().Select(who => $"Routing:Stores: {who}. They {GoTo(first)}")
        : [];

    private static string? FirstOfSeveral(ProxyConfig config) =>
        config.Routing is { Mode: RoutingMode.Static, DefaultStore: "", Stores: [var first, _, ..] } ? first.Id : null;

    private static string GoTo(string first) =>
        $"go to the first store, {first}. If the order of the stores changes, they see an empty mailbox. Give each user a home, or set Routing:DefaultStore.";

    private static IEnumerable<string> FindUnknown(ProxyConfig config)
    {
        var homes = config.Directory.FindHomes().ToList();
        if (homes.Count == 0 || KnownStores(config) is not { } known)
        {
            return [];
        }

        return homes.Where(home => !known.Ids.Contains(home.Home)).Select(home =>
            $"{home.Place}, and {known.Where} no such store{(NearestName.Find(home.Home, known.Ids) is { } near ? $"; did you mean {near}?" : ".")} Such users cannot log in, and their mail waits.");
    }

    private static (IReadOnlyCollection<string> Ids, string Where)? KnownStores(ProxyConfig config)
    {
        if (config.Routing.Mode == RoutingMode.Static)
        {
            return ([.. config.Routing.Stores.Select(store => store.Id)], "Routing:Stores has");
        }

        return SnapshotStores.Read(config.Routing.LastGood, config.Consul) is var (ids, at)
            ? (ids, string.Create(CultureInfo.InvariantCulture, $"Consul had at {at.UtcDateTime:u}"))
            : null;
    }
}
