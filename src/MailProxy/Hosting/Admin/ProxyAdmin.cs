using System.Runtime.CompilerServices;
using MailProxy.Certificates;
using MailProxy.Hosting.Draining;
using MailProxy.Http;
using MailProxy.Nodes.Reloading;
using MailProxy.Operations.Admin.SingleProxy;
using MailProxy.Proxy.SessionList;
using MailProxy.Proxy.Traffic;
using MailProxy.Routing.Rules;

namespace MailProxy.Hosting.Admin;

/// <param name="planFor">Returns the plan of a drain. The argument is the longest time that the drain may take; null for the configured time.</param>
internal sealed class ProxyAdmin(
    ProxyCore core, ProxyState state, HttpTier http, Func<TimeSpan?, DrainPlan> planFor, LastLogins lastLogins) : IAdminNode
{
    // The maximum number of stores that the proxy tests for one status report. It tests only stores without sessions, which are rare in a large cluster.
    private const int MostTested = 20;

    private readonly UserInspection _users = new(core.Config.Node.Name, core.Proxy, core.Directory);

    private string Name => core.Config.Node.Name;

    public AdminNode Report()
    {
        // To give the operator a current status, the proxy tests the stores at which it has no sessions. The other stores need no test: their sessions would
        // reveal a failure.
        var byStore = core.Proxy.Sessions.ByStore();
        foreach (var store in core.Routing.Router.Stores.Where(store => store.State == StoreState.Online && !byStore.ContainsKey(store.Id)).Take(MostTested))
        {
            core.Proxy.Health.Suspect(store);
        }

        AdminCheck[] told = [.. state.Checks.Select(check => new AdminCheck(check.Name, check.Unreadiness, check.Detail, check.NeedsCare))];
        var word = state.IsStopped ? "stopping" : state.Drain.State switch
        {
            DrainState.Refusing => "refusing",
            DrainState.Ending => "ending",
            DrainState.Drained => "drained",
            _ => "serving",
        };
        return new AdminNode(
            Name, ProgramVersion.Text, word, Array.TrueForAll(told, check => check.Problem is null), told, core.Proxy.Limits.Count, core.Proxy.LinkedSessions,
            byStore, state.Drain.Left?.TotalSeconds)
        {
            ByServer = core.Proxy.Sessions.ByServer(),
            Down = [.. core.Proxy.Health.Down.Select(down => new AdminDownAddress(down.Store, down.Service, down.Address, down.Since, down.Reason))],
        };
    }

    public AdminSessionPage Sessions(string? user, string? after, int limit, AdminSessionFilter filter)
    {
        var page = core.Proxy.Sessions.Page(user, after, limit, filter.IsEmpty ? null : new Filter(filter));
        var requests = http.Requests(user).Where(filter.Matches).ToList();
        var last = page.Next is null ? requests.Take(LiveSessions.PageLimit) : [];
        return new AdminSessionPage(Name, [.. page.Sessions.Select(Describe), .. last], page.Total + requests.Count, page.Next);
    }

    public AdminKicked KickUser(string user) => new(Name, core.Proxy.Sessions.KickUser(user) + http.KickUser(user));

    public AdminKicked KickSession(string id) => new(Name, core.Proxy.Sessions.KickSession(id) + http.KickRequest(id));

    public async Task<AdminUnblocked> UnblockAsync(string? user, IPAddress? client) => new(Name, await core.Directory.UnblockAsync(user, client));

    public AdminFlushed Flush(string user)
    {
        core.Routing.Router.ForgetHome(user);
        return new(Name, core.Directory.Forget(user));
    }

    public Task<string> NameAsync(string typed, CancellationToken cancellationToken) => _users.NameAsync(typed, cancellationToken);

    public async Task<AdminUser> UserAsync(string name, string? protocol, IPAddress? client, CancellationToken cancellationToken)
    {
        var user = await _users.LookAsync(name, protocol, client, cancellationToken);
        var peer = client is null ? null : new IPEndPoint(client, 0);
        var isChecked = state.Listeners.Bound.Any(entry => !entry.Listener.Trusts(peer));
        return user with
        {
            BlockedBy = isChecked ? core.Blocked.EntryOf(client) : null,
            Last = [.. lastLogins.Of(user.Name).Select(login => new AdminLogin(login.Time, login.Protocol, login.Client))],
            Locked = LockNames.NoteOf(core.Routing.Router.Locks, user.Name),
            LockName = LockNames.Find(core.Routing.Router.Locks, user.Name),
        };
    }

    public AdminCluster Cluster() => new(
        Name,
        [.. core.Known?.All.Select(proxy => new AdminProxy(proxy.Node, proxy.Version, proxy.Started, proxy.Applied, proxy.Admin)) ?? []],
        [.. core.Routing.Router.Stores.OrderBy(store => store.Id, StringComparer.Ordinal).Select(Describe)],
        Math.Round(core.Routing.Router.ViewAge.TotalSeconds, 1));

    public AdminLogins Logins() =>
        new(Name, [.. core.Proxy.Logins.Read().Select(minute => new AdminLoginMinute(minute.Minute, minute.Served, minute.Failed))])
        {
            Clients =
            [
                .. core.Proxy.RefusedLogins.Of(login => login.Reason is "bad_credentials" or "throttled" && DateTimeOffset.UtcNow - login.Last < TimeSpan.FromHours(1), int.MaxValue)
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
            LoginName.IsSame(user!, other) || LoginName.IsSame(filter.User!, other) || LoginName.IsSame(filter.User!, core.Proxy.LoginOf(other));
        using var watch = core.Proxy.Transcripts.Watch(user is null ? null : IsUser, filter.Client);
        await whenWatching();
        await foreach (var line in watch.Lines.ReadAllAsync(cancellationToken))
        {
            yield return new AdminTraceLine(line.Time, Math.Round(line.Milliseconds, 1), line.Session, line.From, line.To, line.Text);
        }
    }

    public AdminNode Drain(TimeSpan? deadline)
    {
        if (!state.IsStopped)
        {
            // The answer is sent at once. Commands that wait for the end of the drain ask for the node's state repeatedly.
            _ = state.Drain.Begin(planFor(deadline));
        }

        return Report();
    }

    public async Task<AdminNode> UndrainAsync()
    {
        if (state.IsStopped)
        {
            throw new IOException("this node is stopping, so it cannot serve again");
        }

        await state.Drain.EndAsync(CancellationToken.None);
        return Report();
    }

    public Task<AdminReload> ReloadAsync() => state.Reload.RunAsync(isAsked: true);

    public AdminCertificates Certificates() => core.Certificates.Report(servesBothTypes: core.Transport is LinuxTransport);

    public bool Renew(AdminRenewal request) => core.Certificates.Renew(request);

    private static AdminStore Describe(StoreNode store) => new(
        store.Id, string.Join(", ", store.Candidates.Select(candidate => candidate.Address)),
        store.Ports.ToDictionary(port => port.Key.ToString().ToLowerInvariant(), port => port.Value),
        store.State.ToString().ToLowerInvariant(), store.StateDetail);

    private static AdminSession Describe(SessionListing session) => new(
        session.Id, session.Protocol, session.Phase, Math.Round(session.Age.TotalSeconds, 3), session.Client, session.User, session.Store, session.Why,
        session.Tls, session.BytesIn, session.BytesOut, session.Messages, session.IsEnding);

    private sealed record Filter(AdminSessionFilter Wanted) : SessionFilter
    {
        public override bool Matches(SessionListing session) => Wanted.Matches(Describe(session));
    }
}
