using MailProxy.Http;
using MailProxy.Proxy.Accounts;
using MailProxy.Proxy.Traffic;

namespace MailProxy.Hosting;

/// <summary>Builds the parts that watch a running proxy.</summary>
internal static class ProxyWatches
{
    /// <summary>Adds the watches that end the sessions of locked and disabled users.</summary>
    public static void AddForAccounts(NodeParts parts, ProxyCore core, HttpTier http)
    {
        IEnumerable<string> HttpUsers() => http.Requests(null).Select(request => request.User!);
        parts.Add(new LockWatch(core.Routing.Router, core.Proxy.Sessions, http.KickUser, core.Logger, core.Time));
        parts.Add(
            new AccountWatch(core.Proxy, core.Directory, HttpUsers, http.KickUser, core.Logger, core.Time),
            accounts => accounts.Start());
    }

    /// <summary>Returns null if the node has neither an admin API nor metrics, so that nobody can ask for its problems.</summary>
    public static NodeWatch? AddForTraffic(NodeParts parts, ProxyCore core, ProxyState state)
    {
        var config = core.Config;
        var isAsked = config.Admin.IsOn || !string.IsNullOrEmpty(config.Http.Admin) || config.Telemetry.Collector.Length > 0;
        var traffic = isAsked ? new TrafficTally(core.Time) { LastLogins = config.Admin.IsOn ? new(core.Time) : null } : null;
        core.Proxy.RecordTraffic(traffic, core.History is null ? null : core.History.Add);
        if (traffic is null)
        {
            return null;
        }

        var node = new WatchedNode(config.Node.Name, core.Proxy, core.Directory, core.Routing, core.Time)
        {
            Traffic = traffic,
            History = core.History,
            Checks = state.Checks,
            Dropped = () => DroppedLines(core),
            DirectoryOptions = () => state.Reload.Running.Directory,
        };
        return parts.Add(new NodeWatch(node), watch => watch.Start());
    }

    private static IEnumerable<(string, long)> DroppedLines(ProxyCore core) =>
    [
        ("log", (core.Loggers as LeveledLoggerFactory)?.DroppedLately ?? 0),
        ("access log", core.AccessLog?.DroppedLately ?? 0),
        ("mail history", core.History?.DroppedLately ?? 0),
    ];
}
