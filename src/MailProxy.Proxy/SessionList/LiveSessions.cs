using System.Diagnostics;

namespace MailProxy.Proxy.SessionList;

/// <summary>
/// All current sessions, for operators. Numbers come from counters, and a list is made only when an operator asks for it.
/// </summary>
public sealed class LiveSessions
{
    public const int PageLimit = 1_000;

    // Later pages come from the list that was sorted for the first, unless it is older than this.
    private static readonly TimeSpan ListLifetime = TimeSpan.FromSeconds(30);

    private readonly SessionRegistry _registry;
    private readonly SessionDeadlines _deadlines;

    // Weak, because it holds sessions that have ended.
    private readonly WeakReference<SortedSessions?> _lastList = new(null);

    internal LiveSessions(SessionRegistry registry, SessionDeadlines deadlines) => (_registry, _deadlines) = (registry, deadlines);

    /// <summary>The number of sessions that are logged in at a store. This looks at each, so it is only for a drain.</summary>
    public int LoggedIn => _registry.Snapshot(null).Count(session => session.Context.IsSpliced);

    /// <param name="user">The user's name in the directory, or null to list all sessions, also those before login.</param>
    /// <param name="after">
    /// The value <see cref="SessionListingPage.Next"/> of the previous page. If this is null or not a valid id, the first page is returned.
    /// </param>
    /// <param name="limit">The maximum number of sessions on the page, from 1 to <see cref="PageLimit"/>.</param>
    /// <param name="filter">Leaves out other sessions; null for none. It must be equal for all pages of one list.</param>
    public SessionListingPage Page(string? user, string? after, int limit, SessionFilter? filter = null)
    {
        var last = after is not null && SessionIds.TryParse(after, out var number) ? number : (ulong?)null;
        var list = user is null ? ListOfAll(filter, mayReuse: last is not null) : Sort(user, filter);
        var found = last is null ? -1 : Array.BinarySearch(list.Numbers, last.Value);
        var rest = list.Entries.AsSpan(last is null ? 0 : found >= 0 ? found + 1 : ~found);
        var page = rest[..Math.Min(rest.Length, Math.Clamp(limit, 1, PageLimit))].ToArray();
        return new([.. page.Select(entry => entry.Listing())], list.Entries.Length, page.Length < rest.Length ? page[^1].Context.Id : null);
    }

    /// <summary>
    /// Ends all sessions of a user, also those as other users, and returns their number. Each client gets a goodbye message. The connection is closed after
    /// <c>Limits:Goodbye</c>, even if the client has not read this message.
    /// </summary>
    public int KickUser(string user) => Kick(Entries(user).Concat(
        WithUnspliced(_registry.OfMaster(user), context => context.Master == user).Where(entry => entry.Context.User != user)));

    /// <summary>Ends the session with this id. Returns 0 if there is no such session, otherwise 1.</summary>
    public int KickSession(string id) => SessionIds.TryParse(id, out var number) ? Kick(Entries(null).Where(entry => entry.Context.Number == number)) : 0;

    /// <summary>The name of any user who is logged in at a store, or null.</summary>
    public string? AnyUser => _registry.AnyUser;

    /// <summary>Gives a user's sessions the home that the directory names now, so that they go on when the user's pin is removed.</summary>
    public void SetHome(string user, string? home)
    {
        foreach (var session in _registry.Snapshot(user))
        {
            session.Context.DirectoryHome = home;
        }
    }

    /// <summary>The names of the users who have sessions. A name may come several times.</summary>
    public IEnumerable<string> Users() => Entries(null).Select(entry => entry.Context.User).OfType<string>();

    /// <summary>Returns a queue of sessions. A node that is shutting down uses the queue to end its sessions step by step.</summary>
    public ClosingQueue BeginClosing() => new(this);

    public IReadOnlyDictionary<string, int> ByStore() =>
        Sum(_registry.Counts(), store => store.Id);

    /// <summary>
    /// The number of logged-in sessions on each server, with <see cref="StoreNode.Key"/> as the key. Servers are listed only if their store assigns each user
    /// to one server.
    /// </summary>
    public IReadOnlyDictionary<string, int> ByServer() =>
        Sum(
            _registry.Counts().Where(count => count.Store is { Server: not null } or { Health.HasPlaces: true, OnlyServer: not null }),
            store => $"{store.Id} {store.Server ?? store.OnlyServer}");

    private static Dictionary<string, int> Sum(IEnumerable<(StoreNode Store, int Sessions)> counts, Func<StoreNode, string> keyOf) =>
        counts.AggregateBy(count => keyOf(count.Store), 0, (sum, count) => sum + count.Sessions).ToDictionary(StringComparer.Ordinal);

    private static int Kick(IEnumerable<SessionEntry> entries)
    {
        var kicked = 0;
        foreach (var entry in entries)
        {
            entry.End(ProxyFailure.EndedByOperator, DeadlineCause.Kicked, "ended by an operator");
            kicked++;
        }

        return kicked;
    }

    // Sessions are found in two places: logged-in sessions in the registry, and all others in the list of deadlines. A session that is finishing its login is
    // in both places, but is returned only once.
    internal List<SessionEntry> Entries(string? user) => WithUnspliced(_registry.Snapshot(user), context => user is null || context.User == user);

    // Under a lock, so that an older list never replaces a newer one, which a first page may have come from.
    private SortedSessions ListOfAll(SessionFilter? filter, bool mayReuse)
    {
        lock (_lastList)
        {
            if (!mayReuse || !_lastList.TryGetTarget(out var list) || !Equals(list.Filter, filter) || Stopwatch.GetElapsedTime(list.MadeAt) > ListLifetime)
            {
                _lastList.SetTarget(list = Sort(null, filter));
            }

            return list;
        }
    }

    private SortedSessions Sort(string? user, SessionFilter? filter)
    {
        SessionEntry[] entries = [.. Entries(user).Where(entry => filter?.Matches(entry.Listing()) != false)];
        var numbers = Array.ConvertAll(entries, entry => entry.Context.Number);
        Array.Sort(numbers, entries);
        return new(numbers, entries, filter, Stopwatch.GetTimestamp());
    }

    private List<SessionEntry> WithUnspliced(IReadOnlyList<LiveSession> tied, Func<SessionContext, bool> isWanted)
    {
        var entries = new List<SessionEntry>(tied.Count);
        var known = new HashSet<ulong>();
        foreach (var live in tied)
        {
            entries.Add(new SessionEntry(live.Context, live, null));
            if (!live.Context.IsSpliced)
            {
                known.Add(live.Context.Number);
            }
        }

        foreach (var deadline in _deadlines.Snapshot())
        {
            if (deadline.Session is { IsSpliced: false } context && isWanted(context) && !known.Contains(context.Number))
            {
                entries.Add(new SessionEntry(context, null, deadline));
            }
        }

        return entries;
    }

    private sealed record SortedSessions(ulong[] Numbers, SessionEntry[] Entries, SessionFilter? Filter, long MadeAt);
}

/// <summary>Chooses sessions. Two filters that are equal choose the same.</summary>
public abstract record SessionFilter
{
    public abstract bool Matches(SessionListing session);
}

/// <param name="Sessions">
/// The sessions, in the order of their random ids. A session that stays open while all pages are fetched appears on exactly one page.
/// </param>
/// <param name="Next">The id after which the next page begins, or null if this is the last page.</param>
public sealed record SessionListingPage(IReadOnlyList<SessionListing> Sessions, int Total, string? Next);
