using MailProxy.Proxy.Symptoms;
using static MailProxy.Operations.Status.Severity;

namespace MailProxy.Operations.Status;

/// <summary>All kinds of problems. In the texts, <c>{0}</c> is the problem's subject: a store, a proxy, a listener, a user or a job.</summary>
internal static class ProblemKinds
{
    private const string Nobody = "Nobody yet.";

    public static ProblemKind ListenerFailing { get; } = new(
        "listener_failing", Critical, "Users or senders fail at the listener {0}", "Users or senders who connect there.",
        "Find out what has changed since then. docs/problems.md#outcomes explains the outcome. If it is intended, see docs/runbooks.md#stoppedworking.");

    public static ProblemKind ConnectionsFail { get; } = new(
        "connections_fail", Warning, "Many connections fail at the listener {0}", "Not known: they may be those of users, of scanners or of checks.",
        "Connect as a user does, and check the load balancer and the certificate. To see who fails: mailproxy logins");

    public static ProblemKind ProxyFailing { get; } = OfProxy(
        "proxy_failing", Critical, "{0} fails where the other proxies succeed", "Users or senders who connect to {0}.",
        "Run 'mailproxy proxies drain {0}'. Then compare its settings and its network with those of the others.");

    public static ProblemKind ServerFailing { get; } = OfStore(
        "server_failing", Critical, "A server of {0} fails where the others succeed", "The users of that server.",
        "Read the log of SERVER. If the other servers can bear its users: mailproxy servers drain {0} SERVER");

    public static ProblemKind DomainFailing { get; } = new(
        "domain_failing", Critical, "The domain {0} fails where the others succeed", "The users of {0}.",
        "Read the store's log, and check what only this domain has there, such as the owner of its folders.");

    public static ProblemKind DomainLostUsers { get; } = new(
        "domain_lost_users", Critical, "The directory has lost the users of {0}", "They cannot log in, and their mail may bounce.",
        "Put the users back. If the domain is closed, take it off the directory's list of domains.");

    public static ProblemKind StoreFailing { get; } = OfStore(
        "store_failing", Critical, "What worked at {0} now fails", "The users of {0}.",
        "Read the log of {0}. If mail bounces, run 'mailproxy stores offline {0}' first. docs/problems.md#outcomes explains the outcome.");

    public static ProblemKind StoreLostMail { get; } = OfStore(
        "store_lost_mail", Critical, "{0} has lost most of its mail", "The users of {0} see empty mailboxes, and new mail may go to the wrong disk.",
        "Run 'mailproxy stores offline {0}', and check that its mail volume is mounted. Once it is online again, repeat the command that has counted.");

    public static ProblemKind StoreDown { get; } = OfStore(
        "store_down", Critical, "{0} is down", "The users of {0} cannot log in, and their mail waits at the senders.", "Repair or restart its mail server.");

    public static ProblemKind ServerDown { get; } = OfStore(
        "server_down", Warning, "A server of {0} is down",
        "If it still has users, they cannot log in there, or their mail waits at the senders.",
        "Repair or restart that server. To see which servers have the users: mailproxy servers");

    public static ProblemKind ServerFull { get; } = OfStore(
        "server_full", Critical, "A server of {0} is full", "Open sessions go on. New logins or mail at that service are deferred.",
        "Raise the limit that the server's log names, or add a server.");

    public static ProblemKind TableInDoubt { get; } = OfStore(
        "table_in_doubt", Critical, "The proxies do not agree which server of {0} has which users",
        "At these proxies, the users of {0} cannot log in, and their mail waits at the senders.",
        "Start all proxies. If that does not help, follow the detail. See docs/after-a-disaster.md#the-table-of-servers");

    public static ProblemKind TakeoverStopped { get; } = OfStore(
        "takeover_stopped", Critical, "An operator must decide about a server of {0}", "Its users cannot log in, or their mail waits at the senders.",
        "Follow the details, which name what the failover waits for, and the command where there is one.");

    public static ProblemKind StoreOffline { get; } = OfStore(
        "store_offline", Warning, "An operator has taken {0} offline", "The users of {0} cannot log in, and their mail waits at the senders.",
        "When the work is done: mailproxy stores online {0}");

    public static ProblemKind StoreFull { get; } = OfStore(
        "store_full", Critical, "The disk of {0} is full", "Mail for the users of {0} waits at the senders.", "Free some space on the disk, or move users away.");

    public static ProblemKind StoreFilling { get; } = OfStore(
        "store_filling", Warning, "{0} will soon be full", Nobody, "Add disk space, or move users away: mailproxy slots rebalance --by size");

    public static ProblemKind StoreDefersMail { get; } = OfStore(
        "store_defers_mail", Critical, "{0} takes no mail", "Mail for the users of {0} waits at the senders.", "Read the log of {0}.");

    public static ProblemKind StoreFailsLogins { get; } = OfStore(
        "store_fails_logins", Critical, "Logins fail at {0}", "Users of {0} cannot log in.", "Read the log of {0}, and check how proxies log in there.");

    public static ProblemKind StoreFailsSieve { get; } = OfStore(
        "store_fails_sieve", Critical, "ManageSieve fails at {0}", "Users of {0} cannot change their filters.", "Read the log of {0}.");

    public static ProblemKind StoreDefersSomeMail { get; } = OfStore(
        "store_defers_some_mail", Critical, "{0} defers a part of its mail", "Mail for some users of {0} waits at the senders.",
        "Read the log of {0}. To see whose mail: mailproxy mail --fate deferred --store {0}");

    public static ProblemKind StoreFailsSomeLogins { get; } = OfStore(
        "store_fails_some_logins", Critical, "A part of the logins fails at {0}", "Some users of {0} cannot log in.", "Read the log of {0}.");

    public static ProblemKind StoreLacksUsers { get; } = OfStore(
        "store_lacks_users", Critical, "{0} does not know its users", "Their mail waits at the senders, and bounces after some days.",
        "Repair the list of users at {0}, or close these accounts in the directory too. To see them: mailproxy mail --fate deferred --store {0}");

    public static ProblemKind StoreBounces { get; } = OfStore(
        "store_bounces", Critical, "{0} bounces mail", "Mail for users of {0} goes back to its senders, who will not send it again.",
        "Stop it by 'mailproxy stores offline {0}', and read the log of {0}. To see the senders: mailproxy mail --fate refused --store {0}");

    public static ProblemKind StoreSlowLogins { get; } = OfStore(
        "store_slow_logins", Warning, "Logins are slow at {0}", "Users of {0} wait, and some mail clients give up.", "Check the disk and the load of {0}.");

    public static ProblemKind StoreSlowCommands { get; } = OfStore(
        "store_slow_commands", Warning, "Mailboxes are slow at {0}", "Users of {0} wait for their mail, and some mail clients give up.",
        "Check the disk and the load of {0}.");

    public static ProblemKind StoreSlowMail { get; } = OfStore(
        "store_slow_mail", Warning, "{0} takes mail slowly", "Mail for the users of {0} comes late.", "Check the disk and the load of {0}.");

    public static ProblemKind StoreCertificate { get; } = OfStore(
        "store_certificate", Warning, "A certificate of {0} ends", "When it has ended, the users of {0} cannot log in.", "Renew the certificate.");

    public static ProblemKind StandbyBehind { get; } = OfStore(
        "standby_behind", Warning, "The standby of {0} cannot take over", "If {0} fails now, its users wait until it is repaired.", "Read the standby's log.");

    public static ProblemKind OnStandby { get; } = OfStore(
        "on_standby", Warning, "{0} runs on its standby", "After a failover, users miss the mail that was not copied yet.",
        "When the other server has caught up: mailproxy servers switch {0} SERVER");

    public static ProblemKind StoreWarns { get; } = OfStore("store_warns", Warning, "{0} needs repair", Nobody, "Read the log of {0}.");

    public static ProblemKind DirectoryDown { get; } = new(
        "directory_down", Critical, "The directory does not answer", "Users whom no proxy has cached cannot log in, and their mail waits at the senders.",
        "Repair the LDAP server, database or HTTP service.");

    public static ProblemKind DirectoryFailsSome { get; } = new(
        "directory_fails_some", Critical, "A part of the directory's answers fails", "Some users cannot log in, and their mail waits at the senders.",
        "Read the log of the LDAP server, database or HTTP service.");

    public static ProblemKind DirectorySlow { get; } = new(
        "directory_slow", Warning, "The directory is slow", "Logins and mail wait for it.", "Check the load and the indexes of its server.");

    public static ProblemKind DirectoryLostUsers { get; } = new(
        "directory_lost_users", Critical, "The directory has lost users",
        "They cannot log in. At each proxy that has noticed it, mail for unknown addresses waits at the senders.",
        "Put the users back. If their accounts are closed, let their mail bounce: mailproxy directory accept-loss");

    public static ProblemKind RegularUsersRefused { get; } = new(
        "regular_users_refused", Critical, "Many regular users are refused", "They cannot log in, although they could before.",
        "Check what has changed in the directory. For one of them, run: mailproxy user why USER");

    public static ProblemKind DirectoriesDisagree { get; } = new(
        "directories_disagree", Critical, "The proxies' directories disagree", "Some users' logins fail and their mail bounces, depending on the proxy.",
        "Bring the users' file or the directory's replica of each proxy up to date.");

    public static ProblemKind SettingsDisagree { get; } = new(
        "settings_disagree", Warning, "The proxies' settings disagree", "Users and mail are treated differently, depending on the proxy.",
        "Give the proxies the same settings. If they are meant to differ, name the settings in Watch:MayDiffer.");

    public static ProblemKind DirectoryWarns { get; } = new("directory_warns", Warning, "The directory needs repair", Nobody, "Correct what is named here.");

    public static ProblemKind ConsulDown { get; } = new(
        "consul_down", Warning, "Consul does not answer", "Nobody: the proxies use the last routes. But no user can be moved, and a lock reaches only running proxies.",
        "Repair Consul, or the proxies' token. Do not restart proxies meanwhile.");

    public static ProblemKind ConsulVoterLost { get; } = new(
        "consul_voter_lost", Warning, "Consul has lost a server", "Nobody yet. But without most of its servers, no failover or move is possible.",
        "Repair or replace that server. To list them: consul members");

    public static ProblemKind NotChecked { get; } = new(
        "not_checked", Warning, "Not everything could be checked", "Not known: a problem may be missing here.",
        "Correct what is named here, and run 'mailproxy status' again.");

    public static ProblemKind RoutesLost { get; } = new(
        "routes_lost", Critical, "Consul has lost routes", "Nobody while these proxies run: they keep the routes. A new proxy would not have them.",
        "Give the output of 'mailproxy routes lost --json' to 'consul kv import -'. A backup is older than these routes.");

    public static ProblemKind ConsulRewound { get; } = new(
        "consul_rewound", Warning, "Consul was rolled back", "Users who have moved or come since may see an old or empty mailbox.",
        "Run 'mailproxy locate --all --pin' (docs/after-a-disaster.md).");

    public static ProblemKind MailMisplaced { get; } = new(
        "mail_misplaced", Warning, "The last search found mail that its users do not see", "These users miss mail, or cannot log in.",
        "'mailproxy locate --all' names the commands that repair it. Run it again afterwards.");

    public static ProblemKind UsersRefused { get; } = new(
        "users_refused", Warning, "Stores refer users to each other", "They cannot log in, and their mail waits at the senders.",
        "For each, run: mailproxy locate USER");

    public static ProblemKind RoutingWarns { get; } = new(
        "routing_warns", Warning, "The routes need repair", "Users who depend on what is named here.", "Correct it in Consul.");

    public static ProblemKind ManyPins { get; } = new(
        "many_pins", Warning, "There are very many pins", "Nobody yet. But they take much memory in Consul, and slow the start of proxies and commands.",
        "Put the homes into the directory, and run: mailproxy pins prune");

    public static ProblemKind NoRoute { get; } = new(
        "no_route", Warning, "Users have no store", "Users without a route cannot log in, and their mail waits at the senders.",
        "Find them in the log, and run: mailproxy route USER");

    public static ProblemKind RelayFails { get; } = new(
        "relay_fails", Critical, "The relay takes no mail", "Users cannot send to other domains.", "Read the relay's log, and check the proxies' account there.");

    public static ProblemKind RelayFailsSome { get; } = new(
        "relay_fails_some", Critical, "The relay refuses a part of the mail", "Some users cannot send to other domains.", "Read the relay's log.");

    public static ProblemKind RelaySlow { get; } = new(
        "relay_slow", Warning, "The relay is slow", "Users wait when they send to other domains.", "Check the disk and the load of the relay.");

    public static ProblemKind MilterSkipped { get; } = new(
        "milter_skipped", Warning, "A milter is skipped", "Mail passes without its check or its signature.", "Repair or restart the milter.");

    public static ProblemKind MilterSlow { get; } = new(
        "milter_slow", Warning, "A milter is slow", "Mail comes late, and users wait when they send.", "Check the load of the milter, and its DNS.");

    public static ProblemKind MilterFails { get; } = new(
        "milter_fails", Critical, "A milter does not answer", "Mail that it must check waits at the senders.", "Repair or restart the milter.");

    public static ProblemKind UsersHeld { get; } = new(
        "users_held", Warning, "Users are on hold", "They cannot log in, and their mail waits at the senders.", "For each, run: mailproxy user why USER");

    public static ProblemKind JobStuck { get; } = new(
        "job_stuck", Warning, "Job {0} stands still", "Users whose move has begun may be on hold.", "Remove the cause, or run: mailproxy jobs stop {0}");

    public static ProblemKind JobFailed { get; } = new(
        "job_failed", Warning, "Job {0} has failed", "Users whom it was to move are still where they were.",
        "Remove the cause, and repeat the command. To leave it at that: mailproxy jobs stop {0}");

    public static ProblemKind MailSetAside { get; } = new(
        "mail_set_aside", Warning, "Mail is set aside until you decide", "Its users may miss it.",
        "See 'mailproxy set-aside'. Run 'mailproxy set-aside restore USER', or 'mailproxy set-aside delete USER --force'.");

    public static ProblemKind SetAsideUnverified { get; } = new(
        "set_aside_unverified", Warning, "A purge or a move has stopped before it checked the live mailbox",
        "Its users may miss mail, which is in the files.",
        "Run the named command on the file's machine. If nobody needs the mail: mailproxy set-aside delete USER --force");

    public static ProblemKind MailboxesEmptied { get; } = new(
        "mailboxes_emptied", Warning, "Many users who left {0} have lost all mail that they had there",
        "If their new store has lost a disk, they miss that mail.",
        "See 'mailproxy set-aside'. Run 'mailproxy set-aside restore USER', or 'mailproxy set-aside delete USER --force'.");

    public static ProblemKind StrayBackup { get; } = new(
        "stray_backup", Warning, "A copy by doveadm of {0} may still run",
        "If you route {0} to that store by hand, the copy may change flags and UIDs there. No purge of {0} runs meanwhile.", "Run: mailproxy user clear-backup {0}");

    public static ProblemKind StrayBackupsUnknown { get; } = new(
        "stray_backups_unknown", Warning, "The records of copies by doveadm cannot be read",
        "A backup that a move has left behind would not be named here.", "Correct what is named here. Until then, change no route by hand.");

    public static ProblemKind HeavySender { get; } = new(
        "heavy_sender", Critical, "{0} sends to many external recipients", "If the account is compromised, other sites will soon refuse everybody's mail.",
        "Look at 'mailproxy mail --from {0}'. To stop it: mailproxy user lock {0}");

    public static ProblemKind NoProxy { get; } = new(
        "no_proxy", Critical, "No proxy answers", "If they are down, nobody can log in and all mail waits.", "On a proxy's machine: systemctl status mailproxy-proxy");

    public static ProblemKind NoServingProxy { get; } = new(
        "no_serving_proxy", Critical, "No proxy serves users", "No user can log in and all mail waits, unless a proxy serves that does not answer.",
        "Start a proxy, or run: mailproxy proxies undrain NODE");

    public static ProblemKind ProxyStopped { get; } = OfProxy(
        "proxy_stopped", Warning, "{0} has stopped, and has not come back", "The other proxies have more users.",
        "On its machine: systemctl status mailproxy-proxy, or: kubectl get pod {0}. If it is switched off for good: mailproxy proxies forget {0}");

    public static ProblemKind ProxySilent { get; } = OfProxy(
        "proxy_silent", Warning, "{0} does not answer", "If it still serves users, commands do not reach them. Its problems are missing here.",
        "On its machine: systemctl status mailproxy-proxy, or: kubectl get pod {0}. If it is switched off for good: mailproxy proxies forget {0}");

    public static ProblemKind ProxyLostConsul { get; } = OfProxy(
        "proxy_lost_consul", Warning, "{0} has lost Consul", "It serves users with old routes, so a user who moves may reach the old store there.",
        "Repair its Consul token or agent, or take it out: mailproxy proxies drain {0}");

    public static ProblemKind ClockOff { get; } = OfProxy(
        "clock_off", Warning, "The clock of {0} is off", "Its times in logs and in 'mailproxy mail' are wrong, and tokens may be refused there.",
        "Check the time service on its machine: timedatectl");

    public static ProblemKind ProxyFull { get; } = OfProxy(
        "proxy_full", Critical, "{0} has reached its connection limit", "Whoever connects to {0} is turned away.", "Raise Limits:Connections, or add a proxy.");

    public static ProblemKind SpoolFails { get; } = OfProxy(
        "spool_fails", Critical, "{0} cannot keep messages on its disk", "Large messages wait at their senders.", "Check the folder of Milter:SpoolPath.");

    public static ProblemKind ProxyOutOfMemory { get; } = OfProxy(
        "proxy_out_of_memory", Critical, "{0} has too little memory", "While it cannot load its routes, it defers new logins and mail.",
        "Give {0} more memory (docs/sizing.md). Once it serves, remove needless pins: mailproxy pins prune");

    public static ProblemKind RoutesNotSaved { get; } = OfProxy(
        "routes_not_saved", Warning, "{0} cannot save the routes on its disk",
        "Failovers wait for it. After a restart while Consul is down, it has old routes or none.",
        "On {0}, free some space on the disk of Routing:LastGood:File, or make its folder writable.");

    public static ProblemKind ProxyIsolated { get; } = OfProxy(
        "proxy_isolated", Critical, "{0} reaches no store", "Whoever connects to {0} cannot log in.", "Check the network and the certificates of {0}.");

    public static ProblemKind ProxyNotReady { get; } = OfProxy(
        "proxy_not_ready", Critical, "{0} is not ready", "Load balancers send it no users.", "Read the log of {0}.");

    public static ProblemKind ProxyDrained { get; } = OfProxy(
        "proxy_drained", Warning, "{0} is out of service", "The other proxies have more users.", "When the work is done: mailproxy proxies undrain {0}");

    public static ProblemKind ProxyCertificate { get; } = OfProxy(
        "proxy_certificate", Warning, "A certificate of {0} needs care", "When it has ended, connections that use it fail.", "Renew or correct it.");

    public static ProblemKind CertificateLacksName { get; } = OfProxy(
        "certificate_lacks_name", Critical, "The new certificates of {0} lack a name that users ask for", "Their mail clients refuse to connect, or warn.",
        "Install a certificate with that name. If the name is given up, restart {0}.");

    public static ProblemKind ProxyWarns { get; } = OfProxy("proxy_warns", Warning, "{0} needs repair", Nobody, "Correct what is named here.");

    public static ProblemKind LinesDropped { get; } = OfProxy(
        "lines_dropped", Warning, "{0} cannot write all its records", "Some mail and logins cannot be traced.", "Check its disk, and what collects its log.");

    /// <summary>The kinds that no user feels yet.</summary>
    public static IReadOnlyList<ProblemKind> Unfelt { get; } =
        [StoreFilling, StoreWarns, DirectoryWarns, ConsulDown, ConsulVoterLost, RoutesLost, ManyPins, ProxyWarns];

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

    public bool Is(Finding finding) => finding.Kind == Name;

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
/// <param name="Subject">A store, a proxy, a listener, a user or a job; empty for other kinds.</param>
public sealed record Finding(string Kind, string Subject, string Detail, DateTimeOffset? Since)
{
    /// <summary>True if it explains why users' attempts fail. It is then critical, whatever its kind. Otherwise null.</summary>
    public bool? IsFelt { get; init; }

    /// <summary>For a problem that attempts have shown: when the last of them went wrong, by the proxy's clock.</summary>
    public DateTimeOffset? LastFailure { get; init; }

    /// <summary>Where later successes at other proxies show that it is over. A listener without a name is any.</summary>
    public SumKey? Sum { get; init; }

    /// <summary>Stands for SERVER in the remedy.</summary>
    public string? Server { get; init; }
}
