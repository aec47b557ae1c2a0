namespace MailProxy.Proxy.SessionList;

/// <summary>
/// All current sessions, for operators. The list is made only when an operator asks for it. Making the list takes milliseconds on a fully loaded node, and does
/// not slow the sessions down.
/// </summary>
public sealed class LiveSessions
{
    public const int PageLimit = 1_000;

    private readonly SessionRegistry _registry;
    private readonly SessionDeadlines _deadlines;

    internal LiveSessions(SessionRegistry registry, SessionDeadlines deadlines) => (_registry, _deadlines) = (registry, deadlines);

    /// <summary>The number of sessions that are logged in at a store.</summary>
    public int LoggedIn => _registry.Snapshot(null).Count(session => session.Context.IsSpliced);

    /// <param name="user">The user's name in the directory, or null to list all sessions, also those before login.</param>
    /// <param name="after">
    /// The value <see cref="SessionListingPage.Next"/> of the previous page. If this is null or not a valid id, the first page is returned.
    /// </param>
    /// <param name="limit">The maximum number of sessions on the page, from 1 to <see cref="PageLimit"/>.</param>
    /// <param name="isWanted">Leaves out other sessions; null for none.</param>
    public SessionListingPage Page(string? user, string? after, int limit, Func<SessionListing, bool>? isWanted = null)
    {
        var all = isWanted is null ? Entries(user) : Entries(user).FindAll(entry => isWanted(entry.Listing()));
        var first = after is not null && SessionIds.TryParse(after, out var number) ? number : (ulong?)null;
        SessionEntry[] rest = [.. all.Where(entry => first is null || entry.Context.Number > first).OrderBy(entry => entry.Context.Number)];
        var page = rest.Take(Math.Clamp(limit, 1, PageLimit)).ToList();
        return new SessionListingPage([.. page.Select(entry => entry.Listing())], all.Count, page.Count < rest.Length ? page[^1].Context.Id : null);
    }

    /// <summary>
    /// Ends all sessions of a user, also those as other users, and returns their number. Each client gets a goodbye message. The connection is closed after
    /// <c>Limits:Goodbye</c>, even if the client has not read this message.
    /// </summary>
    public int KickUser(string user) => Kick(Entries(user).Concat(Entries(null).Where(entry => entry.Context.Master == user && entry.Context.User != user)));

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
        _registry.Snapshot(null).CountBy(session => session.StoreId).ToDictionary(StringComparer.Ordinal);

    /// <summary>
    /// The number of logged-in sessions on each server, with <see cref="StoreNode.Key"/> as the key. Servers are listed only if their store assigns each user
    /// to one server.
    /// </summary>
    public IReadOnlyDictionary<string, int> ByServer() =>
        _registry.Snapshot(null).Select(session => session.Context.Route?.Store)
            .Where(store => store is { Server: not null } or { Health.HasPlaces: true, OnlyServer: not null })
            .CountBy(store => store!.Server is null ? $"{store.Key} {store.OnlyServer}" : store.Key).ToDictionary(StringComparer.Ordinal);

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
    internal List<SessionEntry> Entries(string? user)
    {
        var tied = _registry.Snapshot(user);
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
            if (deadline.Session is { IsSpliced: false } context && (user is null || context.User == user) && !known.Contains(context.Number))
            {
                entries.Add(new SessionEntry(context, null, deadline));
            }
        }

        return entries;
    }
}

/// <param name="Sessions">
/// The sessions, in the order of their random ids. A session that stays open while all pages are fetched appears on exactly one page.
/// </param>
/// <param name="Next">The id after which the next page begins, or null if this is the last page.</param>
public sealed record SessionListingPage(IReadOnlyList<SessionListing> Sessions, int Total, string? Next);
