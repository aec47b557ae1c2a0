using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Failover.Places;

namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Says which proxies may still serve users, for moves, failovers, locks and <c>status</c>. A proxy that has lost Consul goes on
/// serving, so silence is no consent: it counts until it has stopped in order, or until an operator forgets it.
/// Only the cluster's own keys count. A check of the service <c>mail-proxy</c> tests an address, which another proxy may have by now.
/// </summary>
internal sealed class Roster
{
    /// <param name="proxies">The keys below <c>mailproxy/proxies/</c>.</param>
    /// <param name="members">The keys below <c>mailproxy/members/</c>.</param>
    public Roster(ConsulKeys keys, IReadOnlyList<KvPair> proxies, IReadOnlyList<KvPair> members)
    {
        var reports = RunningIn(keys, proxies);
        var known = proxies.Where(pair => pair.Key.Length > keys.Known.Length && pair.Key.StartsWith(keys.Known, StringComparison.Ordinal))
            .ToDictionary(pair => pair.Key[keys.Known.Length..], LiveProxies.Read, StringComparer.Ordinal);
        var memberKeys = members.ToDictionary(pair => pair.Key[keys.Members.Length..], MemberDocument.Read, StringComparer.Ordinal);
        Running = reports.Keys.ToHashSet(StringComparer.Ordinal);
        Voters = VotersOf(reports);
        var present = known.Where(one => one.Value?.IsForgotten != true).Select(one => one.Key);
        var nodes = present.Union(Running).Union(memberKeys.Keys);
        Entries =
        [
            .. nodes.Order(StringComparer.Ordinal).Select(node => new RosterEntry(
                node, Running.Contains(node), reports.GetValueOrDefault(node) ?? known.GetValueOrDefault(node), memberKeys.GetValueOrDefault(node))),
        ];
        Stopped =
        [
            .. known.Where(one => one.Value?.Stopped is not null).ExceptBy(Entries.Select(entry => entry.Node), one => one.Key)
                .Select(one => new StoppedProxy(one.Key, one.Value!.Stopped!.Value, one.Value.HasFailedToStart == true)),
        ];
    }

    /// <summary>In the order of their names.</summary>
    public IReadOnlyList<RosterEntry> Entries { get; }

    /// <summary>The nodes that are expected back. They are not among <see cref="Entries"/>.</summary>
    public IReadOnlyList<StoppedProxy> Stopped { get; }

    /// <summary>The nodes that have a session in Consul.</summary>
    public IReadOnlySet<string> Running { get; }

    /// <summary>The running nodes whose reports of a failed server count. Those that serve nobody vote only if no other runs.</summary>
    public IReadOnlySet<string> Voters { get; }

    /// <summary>How many of <see cref="Voters"/> must agree: most of all proxies, including the silent ones, or else all voters.</summary>
    /// <remarks>
    /// While a link is cut, Consul's gossip takes healthy agents for failed, which ends their sessions. That must not tip a tie.
    /// </remarks>
    public int VotesNeeded
    {
        get
        {
            var silent = Entries.Count(entry => entry is { ServesUsers: true, IsRunning: false });
            var majority = ((Voters.Count + silent) / 2) + 1;
            return Math.Clamp(Voters.Count, 1, majority);
        }
    }

    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public static async Task<Roster> ReadAsync(IConsulClient consul, ConsulKeys keys, CancellationToken stop) =>
        await ReadAsync(consul, keys, (await consul.Kv.ListAsync(keys.Members, new ConsulQuery(Consistent: true), stop)).Value, stop);

    /// <summary>For a caller that has just read the members.</summary>
    public static async Task<Roster> ReadAsync(IConsulClient consul, ConsulKeys keys, IReadOnlyList<KvPair> members, CancellationToken stop)
    {
        var proxies = await consul.Kv.ListAsync(keys.Proxies, default, stop);
        return new(keys, proxies.Value, members);
    }

    /// <summary>Returns the reports of the running nodes. A key without a session came from a backup, or was written by hand.</summary>
    public static Dictionary<string, ProxyDocument?> RunningIn(ConsulKeys keys, IEnumerable<KvPair> proxies) => proxies
        .Where(pair => pair.Session is not null).ToDictionary(pair => pair.Key[keys.Proxies.Length..], LiveProxies.Read, StringComparer.Ordinal);

    /// <summary>Returns those proxies of <see cref="EpochsOf"/> that have not confirmed this epoch, in the order of their names.</summary>
    public List<UnconfirmedProxy> Unconfirmed(IReadOnlyDictionary<string, long> epochs, long epoch) =>
    [
        .. epochs.Where(one => one.Value < epoch).Select(one => one.Key).Order(StringComparer.Ordinal)
            .Select(node => new UnconfirmedProxy(node, Running.Contains(node))),
    ];

    /// <summary>Returns the proxies that must confirm a change of a store's servers, each with the epoch that it has confirmed.</summary>
    /// <param name="areAllOnOne">
    /// True if one server has all users. A proxy that has only ever seen this server is no member, and sends everybody there.
    /// </param>
    public Dictionary<string, long> EpochsOf(string store, bool areAllOnOne) => Entries
        .Where(entry => entry.ServesUsers && (entry.Member is not null || areAllOnOne))
        .Where(entry => entry.Member?.Waived?.Contains(store) != true)
        .ToDictionary(entry => entry.Node, entry => entry.EpochOf(store), StringComparer.Ordinal);

    private static HashSet<string> VotersOf(Dictionary<string, ProxyDocument?> reports)
    {
        var serving = reports.Where(report => report.Value?.ServesNobody != true).Select(report => report.Key).ToList();
        return new(serving.Count > 0 ? serving : reports.Keys, StringComparer.Ordinal);
    }
}

/// <param name="Document">The node's report while it runs, and otherwise its lasting entry. Null if there is none that can be read.</param>
/// <param name="Member">Null unless the node takes part in stores with several servers.</param>
internal sealed record RosterEntry(string Node, bool IsRunning, ProxyDocument? Document, MemberDocument? Member)
{
    public bool ServesUsers => Document?.ServesNobody != true;

    /// <summary>True for a silent proxy that a scheduler has started, so that <c>proxies prune</c> may soon forget it.</summary>
    public bool AwaitsScheduler => !IsRunning && ServesUsers && Document?.Group is not null;

    public long EpochOf(string store) => Member?.Epochs?.GetValueOrDefault(store) ?? 0;
}
