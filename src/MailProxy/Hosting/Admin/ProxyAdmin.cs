using System.Runtime.CompilerServices;
using MailProxy.Hosting.Draining;
using MailProxy.Http;
using MailProxy.Http.Health;
using MailProxy.Proxy.SessionList;
using MailProxy.Proxy.Traffic;

namespace MailProxy.Hosting.Admin;

/// <param name="planFor">Returns the plan of a drain. The argument is the longest time that the drain may take; null for the configured time.</param>
/// <param name="known">The proxies that Consul lists; null if the node does not use Consul.</param>
internal sealed class ProxyAdmin(
    string name,
    ProxyNode proxy,
    IDirectoryProvider directory,
    NodeDrain drain,
    IReadOnlyList<IReadinessCheck> checks,
    Func<bool> isStopping,
    Func<TimeSpan?, DrainPlan> planFor,
    Func<Task<AdminReload>> reload,
    IRouter router,
    HttpTier http,
    KnownProxies? known,
    ProxyCertificates certificates,
    IMailTransport transport,
    LastLogins lastLogins) : IAdminNode
{
    // The maximum number of stores that the proxy tests for one status report. It tests only stores without sessions, which are rare in a large cluster.
    private const int MostTested = 20;

    private readonly UserInspection _users = new(name, proxy, directory);

    public AdminNode Report()
    {
        // To give the operator a current status, the proxy tests the stores at which it has no sessions. The other stores need no test: their sessions would
        // reveal a failure.
        var byStore = proxy.Sessions.ByStore();
        foreach (var store in router.Stores.Where(store => store.State == StoreState.Online && !byStore.ContainsKey(store.Id)).Take(MostTested))
        {
            proxy.Health.Suspect(store);
        }

        AdminCheck[] told = [.. checks.Select(check => new AdminCheck(check.Name, check.Unreadiness, check.Detail, check.NeedsCare))];
        var state = isStopping() ? "stopping" : drain.State switch
        {
            DrainState.Refusing => "refusing",
            DrainState.Ending => "ending",
            DrainState.Drained => "drained",
            _ => "serving",
        };
        return new AdminNode(
            name, ProgramVersion.Text, state, Array.TrueForAll(told, check => check.Problem is null), told, proxy.Limits.Count, proxy.LinkedSessions,
            byStore, drain.Left?.TotalSeconds)
        {
            ByServer = proxy.Sessions.ByServer(),
            Down = [.. proxy.Health.Down.Select(down => new AdminDownAddress(down.Store, down.Service, down.Address, down.Since, down.Reason))],
        };
    }

    public AdminSessionPage Sessions(string? user, string? after, int limit) => Sessions(user, after, limit, new(null, null, null));

    public AdminSessionPage Sessions(string? user, string? after, int limit, AdminSessionFilter filter)
    {
        var page = proxy.Sessions.Page(user, after, limit, filter.IsEmpty ? null : session => filter.Matches(Describe(session)));
        var requests = http.Requests(user).Where(filter.Matches).ToList();
        var last = page.Next is null ? requests.Take(LiveSessions.PageLimit) : [];
        return new AdminSessionPage(name, [.. page.Sessions.Select(Describe), .. last], page.Total + requests.Count, page.Next);
    }

    public AdminKicked KickUser(string user) => new(name, proxy.Sessions.KickUser(user) + http.KickUser(user));

    public AdminKicked KickSession(string id) => new(name, proxy.Sessions.KickSession(id) + http.KickRequest(id));

    public async Task<AdminUnblocked> UnblockAsync(string? user, IPAddress? client) => new(name, await directory.UnblockAsync(user, client));

    public AdminFlushed Flush(string user)
    {
        router.ForgetHome(user);
        return new(name, directory.Forget(user));
    }

    public Task<string> NameAsync(string typed, CancellationToken cancellationToken) => _users.NameAsync(typed, cancellationToken);

    public async Task<AdminUser> UserAsync(string name, string? protocol, IPAddress? client, CancellationToken cancellationToken)
    {
        var user = await _users.LookAsync(name, protocol, client, cancellationToken);
        return user with
        {
            Last = [.. lastLogins.Of(user.Name).Select(login => new AdminLogin(login.Time, login.Protocol, login.Client))],
            Locked = router.Locks.GetValueOrDefault(user.Name.ToLowerInvariant()),
        };
    }

    public AdminCluster Cluster() => new(
        name,
        [.. known?.All.Select(proxy => new AdminProxy(proxy.Node, proxy.Version, proxy.Started, proxy.Applied, proxy.Admin)) ?? []],
        [.. router.Stores.OrderBy(store => store.Id, StringComparer.Ordinal).Select(Describe)],
        Math.Round(router.ViewAge.TotalSeconds, 1));

    public AdminLogins Logins() =>
        new(name, [.. proxy.Logins.Read().Select(minute => new AdminLoginMinute(minute.Minute, minute.Served, minute.Failed))])
        {
            Clients =
            [
                .. proxy.RefusedLogins.Of(login => login.Reason is "bad_credentials" or "throttled" && DateTimeOffset.UtcNow - login.Last < TimeSpan.FromHours(1), int.MaxValue)
                    .GroupBy(login => $"{login.Client?.Address}")
                    .Select(same => new AdminGuesser(same.Key, same.Sum(one => one.Count), same.DistinctBy(one => one.Name).Count(), same.Max(one => one.Last)))
                    .OrderByDescending(guesser => guesser.Logins).Take(20),
            ],
        };

    public async IAsyncEnumerable<AdminTraceLine> TraceAsync(
        AdminTraceFilter filter, Func<Task> whenWatching, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var user = filter.User is { } typed ? await _users.NameAsync(typed, cancellationToken) : null;
        bool IsUser(string other) =>
            LoginName.IsSame(user!, other) || LoginName.IsSame(filter.User!, other) || LoginName.IsSame(filter.User!, proxy.LoginOf(other));
        using var watch = proxy.Transcripts.Watch(user is null ? null : IsUser, filter.Client);
        await whenWatching();
        await foreach (var line in watch.Lines.ReadAllAsync(cancellationToken))
        {
            yield return new AdminTraceLine(line.Time, Math.Round(line.Milliseconds, 1), line.Session, line.From, line.To, line.Text);
        }
    }

    public AdminNode Drain(TimeSpan? deadline)
    {
        if (!isStopping())
        {
            // The answer is sent at once. Commands that wait for the end of the drain ask for the node's state repeatedly.
            _ = drain.Begin(planFor(deadline));
        }

        return Report();
    }

    public async Task<AdminNode> UndrainAsync()
    {
        if (isStopping())
        {
            throw new IOException("this node is stopping, so it cannot serve again");
        }

        await drain.EndAsync(CancellationToken.None);
        return Report();
    }

    public Task<AdminReload> ReloadAsync() => reload();

    public AdminCertificates Certificates() => certificates.Report(servesBothTypes: transport is LinuxTransport);

    public bool Renew(AdminRenewal request) => certificates.Renew(request);

    private static AdminStore Describe(StoreNode store) => new(
        store.Id, string.Join(", ", store.Candidates.Select(candidate => candidate.Address)),
        store.Ports.ToDictionary(port => port.Key.ToString().ToLowerInvariant(), port => port.Value),
        store.State.ToString().ToLowerInvariant(), store.StateDetail);

    private static AdminSession Describe(SessionListing session) => new(
        session.Id, session.Protocol, session.Phase, Math.Round(session.Age.TotalSeconds, 3), session.Client, session.User, session.Store, session.Why,
        session.Tls, session.BytesIn, session.BytesOut, session.Messages, session.IsEnding);
}
