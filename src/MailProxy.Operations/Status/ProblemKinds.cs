using static MailProxy.Operations.Status.Severity;

namespace MailProxy.Operations.Status;

/// <summary>All kinds of problems. In the texts, <c>{0}</c> is the problem's subject: a store, a proxy, a user or a job.</summary>
internal static class ProblemKinds
{
    private const string Nobody = "Nobody yet.";

    public static ProblemKind StoreDown { get; } = OfStore(
        "store_down", Critical, "{0} is down", "The users of {0} cannot log in, and their mail waits at the senders.", "Repair or restart its mail server.");

    public static ProblemKind ServerDown { get; } = OfStore(
        "server_down", Warning, "A server of {0} is down", "The other servers of {0} have more users.", "Repair or restart that server.");

    public static ProblemKind ServerFull { get; } = OfStore(
        "server_full", Critical, "A server of {0} is full", "Open sessions go on. New logins or mail at that service are put off.",
        "Raise the limit that the server's log names, or add a server.");

    public static ProblemKind TakeoverStopped { get; } = OfStore(
        "takeover_stopped", Critical, "An operator must decide about a server of {0}", "Its users cannot log in, or their mail waits at the senders.",
        "Repair the server. Or, if another one is up and can bear its users: mailproxy servers drain {0} SERVER");

    public static ProblemKind StoreOffline { get; } = OfStore(
        "store_offline", Warning, "An operator has taken {0} offline", "The users of {0} cannot log in, and their mail waits at the senders.",
        "When the work is done: mailproxy stores online {0}");

    public static ProblemKind StoreFull { get; } = OfStore(
        "store_full", Critical, "The disk of {0} is full", "Mail for the users of {0} waits at the senders.", "Make room on the disk, or move users away.");

    public static ProblemKind StoreFilling { get; } = OfStore(
        "store_filling", Warning, "{0} will soon be full", Nobody, "Add room, or move users away: mailproxy slots rebalance --by size");

    public static ProblemKind StoreDefersMail { get; } = OfStore(
        "store_defers_mail", Critical, "{0} takes no mail", "Mail for the users of {0} waits at the senders.", "Read the log of {0}.");

    public static ProblemKind StoreFailsLogins { get; } = OfStore(
        "store_fails_logins", Critical, "Logins fail at {0}", "Users of {0} cannot log in.", "Read the log of {0}, and check how proxies log in there.");

    public static ProblemKind StoreCertificate { get; } = OfStore(
        "store_certificate", Warning, "A certificate of {0} ends", "When it has ended, the users of {0} cannot log in.", "Renew the certificate.");

    public static ProblemKind StandbyBehind { get; } = OfStore(
        "standby_behind", Warning, "The standby of {0} cannot take over", "If {0} fails now, its users wait until it is repaired.", "Read the standby's log.");

    public static ProblemKind StoreWarns { get; } = OfStore("store_warns", Warning, "{0} needs repair", Nobody, "Read the log of {0}.");

    public static ProblemKind DirectoryDown { get; } = new(
        "directory_down", Critical, "The directory does not answer", "Users whom no proxy has cached cannot log in, and their mail waits at the senders.",
        "Repair the LDAP server, database or HTTP service.");

    public static ProblemKind DirectoryWarns { get; } = new("directory_warns", Warning, "The directory needs repair", Nobody, "Correct what is named here.");

    public static ProblemKind ConsulDown { get; } = new(
        "consul_down", Warning, "Consul does not answer", "Nobody: the proxies use the last routes. But no user can be moved or locked.",
        "Repair Consul, or the proxies' token. Do not restart proxies meanwhile.");

    public static ProblemKind RoutesLost { get; } = new(
        "routes_lost", Critical, "Consul has lost routes", "Nobody while these proxies run: they keep the routes. A new proxy would not have them.",
        "Give the output of 'mailproxy routes lost --json' to 'consul kv import -'. A backup is older than these routes.");

    public static ProblemKind ConsulRewound { get; } = new(
        "consul_rewound", Warning, "Consul has gone back in time", "Users who have moved or come since may see an old or empty mailbox.",
        "Run 'mailproxy locate --all --pin' (docs/after-a-disaster.md).");

    public static ProblemKind MailMisplaced { get; } = new(
        "mail_misplaced", Warning, "The last search found mail that its users do not see", "These users miss mail, or cannot log in.",
        "'mailproxy locate --all' names the commands that mend it. Run it again afterwards.");

    public static ProblemKind UsersRefused { get; } = new(
        "users_refused", Warning, "Stores refer users to each other", "They cannot log in, and their mail waits at the senders.",
        "For each, run: mailproxy locate USER");

    public static ProblemKind RoutingWarns { get; } = new(
        "routing_warns", Warning, "The routes need repair", "Users who depend on what is named here.", "Correct it in Consul.");

    public static ProblemKind ManyPins { get; } = new(
        "many_pins", Warning, "There are very many pins", "Nobody yet. But each move sends all pins to every proxy.",
        "Put the homes into the directory, and run: mailproxy pins prune");

    public static ProblemKind NoRoute { get; } = new(
        "no_route", Warning, "Logins find no store", "Users without a route cannot log in.", "Find them in the log, and run: mailproxy route USER");

    public static ProblemKind RelayFails { get; } = new(
        "relay_fails", Critical, "The relay takes no mail", "Users cannot send to other domains.", "Read the relay's log, and check the proxies' account there.");

    public static ProblemKind MilterFails { get; } = new(
        "milter_fails", Critical, "A milter does not answer", "Mail that it must check waits at the senders.", "Repair or restart the milter.");

    public static ProblemKind UsersHeld { get; } = new(
        "users_held", Warning, "Users are on hold", "They cannot log in, and their mail waits at the senders.", "For each, run: mailproxy user why USER");

    public static ProblemKind JobStuck { get; } = new(
        "job_stuck", Warning, "Job {0} stands still", "Users whose move has begun may be on hold.", "Remove the cause, or run: mailproxy jobs stop {0}");

    public static ProblemKind MailSetAside { get; } = new(
        "mail_set_aside", Warning, "Mail is set aside until you decide", "Its users may miss it.",
        "See 'mailproxy set-aside'. Run 'mailproxy set-aside restore USER', or delete the file.");

    public static ProblemKind HeavySender { get; } = new(
        "heavy_sender", Critical, "{0} sends to many strangers", "If the account is stolen, other sites will soon refuse everybody's mail.",
        "Look at 'mailproxy mail --from {0}'. To stop it: mailproxy user lock {0}");

    public static ProblemKind NoProxy { get; } = new(
        "no_proxy", Critical, "No proxy answers", "If they are down, nobody can log in and all mail waits.", "On a proxy's machine: systemctl status mailproxy-proxy");

    public static ProblemKind ProxySilent { get; } = OfProxy(
        "proxy_silent", Warning, "{0} does not answer", "Its users connect to the others. Its problems are missing here.", "On its machine: systemctl status mailproxy-proxy");

    public static ProblemKind ProxyIsolated { get; } = OfProxy(
        "proxy_isolated", Critical, "{0} reaches no store", "Whoever connects to {0} cannot log in.", "Check the network and the certificates of {0}.");

    public static ProblemKind ProxyNotReady { get; } = OfProxy(
        "proxy_not_ready", Critical, "{0} is not ready", "Balancers send it no users.", "Read the log of {0}.");

    public static ProblemKind ProxyDrained { get; } = OfProxy(
        "proxy_drained", Warning, "{0} is out of service", "The other proxies have more users.", "When the work is done: mailproxy proxies undrain {0}");

    public static ProblemKind ProxyCertificate { get; } = OfProxy(
        "proxy_certificate", Warning, "A certificate of {0} needs care", "When it has ended, connections that use it fail.", "Renew or correct it.");

    public static ProblemKind ProxyWarns { get; } = OfProxy("proxy_warns", Warning, "{0} needs repair", Nobody, "Correct what is named here.");

    public static ProblemKind LinesDropped { get; } = OfProxy(
        "lines_dropped", Warning, "{0} cannot write all its records", "Some mail and logins cannot be traced.", "Check its disk, and what collects its log.");

    /// <summary>The kinds that no user feels yet.</summary>
    public static IReadOnlyList<ProblemKind> Unfelt { get; } =
        [StoreFilling, StoreWarns, DirectoryWarns, ConsulDown, RoutesLost, ManyPins, ProxyWarns];

    public static IReadOnlyDictionary<string, ProblemKind> ByName { get; } = typeof(ProblemKinds).GetProperties()
        .Where(property => property.PropertyType == typeof(ProblemKind)).Select(property => (ProblemKind)property.GetValue(null)!)
        .ToDictionary(kind => kind.Name);

    private static ProblemKind OfStore(string name, Severity severity, string what, string who, string remedy) =>
        new(name, severity, what, who, remedy) { IsOfStore = true };

    private static ProblemKind OfProxy(string name, Severity severity, string what, string who, string remedy) =>
        new(name, severity, what, who, remedy) { IsOfProxy = true };
}

/// <param name="Name">In JSON and in the metric <c>mailproxy.problems</c>.</param>
internal sealed record ProblemKind(string Name, Severity Severity, string What, string Who, string Remedy)
{
    public bool IsOfStore { get; init; }

    public bool IsOfProxy { get; init; }

    public Finding At(string subject, string detail, DateTimeOffset? since = null) => new(Name, subject, detail.TrimEnd('.'), since);
}

/// <summary>The numbers are the exit codes of monitoring plugins.</summary>
public enum Severity
{
    Ok,
    Warning,
    Critical,
}

/// <summary>A problem as one proxy sees it.</summary>
/// <param name="Subject">A store, a proxy, a user or a job; empty for other kinds.</param>
public sealed record Finding(string Kind, string Subject, string Detail, DateTimeOffset? Since);
