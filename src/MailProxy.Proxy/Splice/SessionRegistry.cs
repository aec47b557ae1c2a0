using System.Runtime.InteropServices;
using MailProxy.Proxy.Login.Route;

namespace MailProxy.Proxy.Splice;

/// <summary>
/// The logged-in sessions of each user. When a user is moved to another store, this class ends the user's sessions. A session is registered before the client
/// learns that it is logged in. During the registration, the user's route is checked again, so that no move is missed.
/// </summary>
internal sealed class SessionRegistry : IDisposable
{
    // Each user's first session. It links to the user's other sessions, because a separate list for each user would need more memory than a session does.
    private readonly Dictionary<string, LiveSession> _byUser = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<LiveSession>> _byMaster = new(StringComparer.Ordinal);
    private readonly SessionsByStore _counts = new();
    private readonly Lock _gate = new();
    private readonly IRouter _router;
    private int _count;
    private int _uncounted;

    public SessionRegistry(IRouter router)
    {
        _router = router;
        _router.Changed += EndMoved;
    }

    public event Action<string>? UserLeft;

    public int Count => Volatile.Read(ref _count);

    public string? AnyUser
    {
        get
        {
            lock (_gate)
            {
                return _byUser.Keys.FirstOrDefault();
            }
        }
    }

    /// <summary>Adds a session. Returns false, and does not add the session, if its user was moved to another store during the login.</summary>
    public bool TryEnter(LiveSession session)
    {
        var user = session.Context.User!;
        lock (_gate)
        {
            ref var first = ref CollectionsMarshal.GetValueRefOrAddDefault(_byUser, user, out _);
            session.Next = first;
            first = session;
            _count++;
            _uncounted += session.IsCounted ? 0 : 1;
            session.Counter = _counts.Add(session.Context.Route!.Store!);
            if (session.Context.Master is { } master)
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(_byMaster, master, out _) ??= []).Add(session);
            }
        }

        if (HasMoved(session, out _))
        {
            Leave(session);
            return false;
        }

        return true;
    }

    /// <summary>Removes a session. Idempotent.</summary>
    public void Leave(LiveSession session)
    {
        var user = session.Context.User!;
        var wasLast = false;
        lock (_gate)
        {
            if (!_byUser.TryGetValue(user, out var first))
            {
                return;
            }

            if (first != session)
            {
                Unlink(first, session);
            }
            else if (session.Next is { } next)
            {
                _byUser[user] = next;
                Forget(session);
            }
            else
            {
                _byUser.Remove(user);
                Forget(session);
                wasLast = true;
            }
        }

        if (wasLast)
        {
            UserLeft?.Invoke(user);
        }
    }

    public bool Has(string user)
    {
        lock (_gate)
        {
            return _byUser.ContainsKey(user);
        }
    }

    /// <summary>Returns the sessions of a user, or of all users if <paramref name="user"/> is null.</summary>
    public IReadOnlyList<LiveSession> Snapshot(string? user)
    {
        lock (_gate)
        {
            var all = new List<LiveSession>(user is null ? _count : 0);
            if (user is not null)
            {
                AddFrom(_byUser.GetValueOrDefault(user), all);
                return all;
            }

            foreach (var first in _byUser.Values)
            {
                AddFrom(first, all);
            }

            return all;
        }
    }

    /// <summary>Returns the sessions in which this user has logged in as another.</summary>
    public IReadOnlyList<LiveSession> OfMaster(string master)
    {
        lock (_gate)
        {
            return [.. _byMaster.GetValueOrDefault(master) ?? []];
        }
    }

    public IReadOnlyList<(StoreNode Store, int Sessions)> Counts()
    {
        lock (_gate)
        {
            return _counts.Read();
        }
    }

    /// <summary>Returns the sessions at this store that began while the store had only one server. Such sessions are called uncounted.</summary>
    public IEnumerable<UncountedUse> UncountedUsersOf(string store)
    {
        lock (_gate)
        {
            return (_uncounted == 0 ? [] : Find(session => !session.IsCounted && session.StoreId == store))
                .Select(session => new UncountedUse(session.Context.User!, session.Context.Route!.Store!.OnlyServer ?? ""));
        }
    }

    public void Dispose() => _router.Changed -= EndMoved;

    private void Unlink(LiveSession first, LiveSession session)
    {
        for (var before = first; before is not null; before = before.Next)
        {
            if (before.Next == session)
            {
                before.Next = session.Next;
                Forget(session);
                return;
            }
        }
    }

    private void Forget(LiveSession session)
    {
        _count--;
        _uncounted -= session.IsCounted ? 0 : 1;
        session.Counter!.Sessions--;
        if (session.Context.Master is { } master && _byMaster[master].Remove(session) && _byMaster[master].Count == 0)
        {
            _byMaster.Remove(master);
        }
    }

    // Runs without the lock, so that logins need not wait. Finding the routes of all users takes long on a full node.
    private void EndMoved(RouteChange change)
    {
        foreach (var session in SessionsOf(change))
        {
            if (HasMoved(session, out var decision))
            {
                session.End(
                    ProxyFailure.UserMoved,
                    decision is { Move: null, IsPlaceMoving: false }
                        ? $"moved to {decision.Store?.Key ?? decision.StoreId} ({decision.Detail})" : $"being moved ({decision.Detail})");
            }
        }
    }

    // Returns the sessions that a change of the routes could affect. Sessions that begin later check their route themselves.
    private List<LiveSession> SessionsOf(RouteChange change)
    {
        var named = new List<LiveSession>();
        lock (_gate)
        {
            if (change.Store is not null)
            {
                // Compare the place (the number of the user's group) first. This is faster than comparing the store id: with 100,000 sessions, reading that id
                // usually causes a CPU cache miss.
                return Find(session => change.ConcernsPlace(session.Place) && session.StoreId == change.Store);
            }

            foreach (var user in change.Users ?? _byUser.Keys.Where(change.Concerns))
            {
                AddFrom(_byUser.GetValueOrDefault(user), named);
            }
        }

        return named;
    }

    // Callers must hold the lock.
    private List<LiveSession> Find(Func<LiveSession, bool> isWanted)
    {
        var found = new List<LiveSession>();
        foreach (var first in _byUser.Values)
        {
            for (var session = first; session is not null; session = session.Next)
            {
                if (isWanted(session))
                {
                    found.Add(session);
                }
            }
        }

        return found;
    }

    private static void AddFrom(LiveSession? first, List<LiveSession> all)
    {
        for (var session = first; session is not null; session = session.Next)
        {
            all.Add(session);
        }
    }

    // Returns true if the session must end: its user now has another store or server, or is being moved. A move waits until the user's old sessions have ended.
    // The result is false if the user's logins are on hold without a move, or if the user has no route.
    private bool HasMoved(LiveSession session, out RouteDecision decision)
    {
        decision = _router.Route(session.Context.User!, session.Context.DirectoryHome);
        return RouteDrift.HasMoved(decision, session.Context.Route!);
    }
}
