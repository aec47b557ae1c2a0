using MailProxy.MoveApi;
using MailProxy.Moves.Locating;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Rules;

namespace MailProxy.Operations.Diagnostics;

/// <summary>
/// Uses the answers of all proxies to tell why a user cannot log in. First looks for a cause that stops all of the user's logins. Then looks for a cause that
/// stops logins from some IP addresses. Finally looks for a login that was refused.
/// </summary>
/// <param name="Cause">The cause, for scripts.</param>
/// <param name="Explanation">The cause as text.</param>
/// <param name="Advice">What the operator can type; null if there is nothing.</param>
internal sealed record Diagnosis(WhyCause Cause, string Explanation, string? Advice = null)
{
    public string Sentence => Advice is null ? Explanation : $"{Explanation} {Advice}";

    /// <param name="typed">The name as the operator typed it.</param>
    /// <param name="nodes">The proxies' answers, of which there must be at least one.</param>
    /// <param name="move">The move that makes the user's logins wait; null if there is none, or if Consul did not answer.</param>
    /// <param name="config">Options to add to the commands that the sentence names: <c> --config FILE</c>, or nothing.</param>
    /// <param name="failover">A failover at the user's store that waits for proxies, or null.</param>
    public static Diagnosis Of(
        string typed, IReadOnlyList<AdminUser> nodes, MoveListing? move, DateTimeOffset now, string config, StoppedTakeover? failover = null) =>
        OfName(typed, nodes[0].Name) ?? OfBlock(nodes)
            ?? First(nodes, node => OfLock(node, config)) ?? OfDisagreement(nodes)
            ?? First(nodes, OfAccount) ?? First(nodes, node => OfRoute(node, move, failover, config)) ?? First(nodes, OfStore)
            ?? RefusalDiagnosis.Of(nodes, now, config)
            ?? new Diagnosis(
                WhyCause.None,
                $"Nothing keeps {nodes[0].Name} from logging in, and no proxy remembers a refused login.",
                "If the mail client fails before it sends a name, add --client ADDRESS.");

    /// <summary>Adds what the stores have told. The proxies see a store's refusal only after a login has failed.</summary>
    public Diagnosis With(UserLocation? location)
    {
        if (location is not { HasFault: true } || Cause is not (WhyCause.None or WhyCause.Refused))
        {
            return this;
        }

        var isRefused = location is { Verdict: LocateVerdict.Refused, Stores: [{ RefersTo: not null } or { Staged: not null }, ..] };
        return isRefused
            ? new(WhyCause.RefusedEverywhere, $"No store serves {location.User}: {location.Sentence}", $"To do: {location.Commands[0]}")
            : this with { Explanation = $"{Explanation} But mail may be missing: {location.Sentence}", Advice = Cause == WhyCause.None ? null : Advice };
    }

    /// <summary>Returns true if logins of the user wait at this node during a move.</summary>
    public static bool IsHeld(AdminUser node) => RouteOf(node) is { Outcome: RouteOutcome.Held };

    /// <summary>The route that a node reported; null if the node knows no such user.</summary>
    public static RouteReport? RouteOf(AdminUser node) => node.Route?.Deserialize<RouteReport>(OperationJson.Routes);

    public static string Time(DateTimeOffset at) => at.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Formats the time since an event, such as <c>12 s ago</c>.</summary>
    public static string Ago(DateTimeOffset at, DateTimeOffset now) => $"{TextTable.Age(Math.Max(0, (now - at).TotalSeconds))} ago";

    private static Diagnosis? First(IReadOnlyList<AdminUser> nodes, Func<AdminUser, Diagnosis?> judge) =>
        nodes.Select(judge).FirstOrDefault(found => found is not null);

    private static Diagnosis? OfName(string typed, string name) => LoginName.BlankOf(typed) is not { } blank ? null
        : new Diagnosis(WhyCause.Name, $"'{typed}' has {blank}, so logins with it are refused. The rest is about {name}.");

    private static Diagnosis? OfBlock(IReadOnlyList<AdminUser> nodes) => nodes.Where(node => node.BlockedBy is not null).ToList() is [var first, ..] blocking
        ? new(
            WhyCause.NetworkBlocked,
            $"The client's address is blocked at {string.Join(", ", blocking.Select(node => node.Node))}. {first.Node} has {first.BlockedBy}.",
            "Delete that line. If fail2ban has written it: fail2ban-client unban ADDRESS")
        : null;

    private static Diagnosis? OfLock(AdminUser node, string config)
    {
        if (node.Locked is null)
        {
            return null;
        }

        var unlock = Locks.LockAnswer.UnlockCommandOf(node.LockName ?? node.Name);
        return new(WhyCause.Locked, $"{node.Name} was locked {node.Locked.TrimEnd('.')}.", $"To end the lock: mailproxy {unlock}{config}");
    }

    private static Diagnosis? OfDisagreement(IReadOnlyList<AdminUser> nodes)
    {
        var active = nodes.Where(node => node.Account.State == "active").Select(node => node.Node).ToList();
        var others = nodes.Where(node => node.Account.State != "unavailable" && OfAccount(node) is not null).ToList();
        if (active.Count == 0 || others is not [var first, ..])
        {
            return null;
        }

        var said = OfAccount(first)!;
        return said with
        {
            Explanation = $"The proxies' directories disagree: {first.Name} is active at {string.Join(", ", active)}, "
                + $"but not at {string.Join(", ", others.Select(node => node.Node))}. {first.Node} says: {said.Explanation}",
        };
    }

    private static Diagnosis? OfAccount(AdminUser node)
    {
        var (name, why) = (node.Name, node.Account.Detail.Length > 0 ? $" ({node.Account.Detail})" : "");
        return node.Account.State switch
        {
            "disabled" => new(WhyCause.Disabled, $"The account {name} is disabled in the directory{why}."),
            "expired" => new(WhyCause.Expired, $"The password of {name} has expired{why}."),
            "unknown" => new(WhyCause.UnknownUser, $"The directory has no user {name}{why}."),
            "not_ours" => new(WhyCause.UnknownUser, $"The domain of {name} is not served here{why}."),
            "alias" => new(
                WhyCause.Alias,
                $"{name} is an alias, which cannot be used to log in. Its mail goes to "
                + $"{string.Join(", ", node.Account.Users.Take(5))}{(node.Account.Users.Count > 5 ? " ..." : "")}."),
            "unavailable" => new(WhyCause.DirectoryAway, $"The directory does not answer {node.Node}, so the account cannot be checked{why}."),
            _ => null,
        };
    }

    private static Diagnosis? OfRoute(AdminUser node, MoveListing? move, StoppedTakeover? failover, string config) => RouteOf(node) switch
    {
        null or { Problem: null } => null,
        { Outcome: RouteOutcome.Held, Place: not null } route => OfServers(node, route, failover, config),
        { Outcome: RouteOutcome.Held } route => OfMove(node.Name, route, move, config),
        { Outcome: RouteOutcome.StoreOffline } route => OfOfflineStore(node, route),
        var route => new(
            WhyCause.NoRoute, $"{node.Node} knows no store for {node.Name}: {(route.Outcome == RouteOutcome.Routed ? route.Problem : route.Detail)}."),
    };

    // No pin holds such a user, so 'user release' cannot help.
    private static Diagnosis OfServers(AdminUser node, RouteReport route, StoppedTakeover? failover, string config) => failover is null
        ? new(WhyCause.Held, $"Logins of {node.Name} wait at {node.Node} for a server of {route.Store}: {route.Detail}.", $"See: mailproxy status{config}")
        : new(WhyCause.Held, $"Logins of {node.Name} wait, because {failover.Server} of {failover.Store} {failover.Why}{config}");

    private static Diagnosis OfMove(string user, RouteReport route, MoveListing? move, string config)
    {
        var held = $"A move holds {user}, so logins wait";
        var command = $"mailproxy user move {ShellWord.Of(user)}";
        var (explanation, advice) = move switch
        {
            null when route.Move is null => (
                $"{user} is on hold, so logins wait.", $"To end the hold: mailproxy user release {ShellWord.Of(user)}{config}"),
            null => (
                $"{held} ({route.Detail}).", $"Whether its command still runs, and how to go on if it doesn't: {command} --status{config}"),
            { IsDriven: true } => ($"{held}; its command runs.", $"How far it is: {command} --status{config}"),
            _ => (
                $"{held}, but its command has ended before it was done, so they wait until you go on with the move or take it back.",
                MoveReport.HowToContinue(move.Move).Replace(command, command + config, StringComparison.Ordinal)),
        };
        return new(WhyCause.Held, explanation, advice);
    }

    // The error from the proxy's own attempt to connect comes first, because it says more than Consul's "check critical: TTL expired".
    private static Diagnosis OfOfflineStore(AdminUser node, RouteReport route) => new(
        WhyCause.StoreOffline,
        node.Store.FirstOrDefault(address => address.Problem is not null) is { } bad
            ? $"The store of {node.Name}, {route.Store} at {bad.Address}, does not answer {node.Node}: {bad.Problem}. Consul has it as {route.State}."
            : $"The store of {node.Name}, {route.Store}, is {route.State}.");

    // If the proxy can use one of the store's addresses, the store is not the cause.
    private static Diagnosis? OfStore(AdminUser node)
    {
        var dialled = node.Store.Where(address => !address.IsOut).ToList();
        if (dialled.Count == 0 || dialled.Exists(address => address is { Problem: null, DownSince: null }))
        {
            return null;
        }

        var bad = dialled[0];
        var store = $"store of {node.Name}, {RouteOf(node)?.Store} at {bad.Address},";
        return bad.Problem switch
        {
            null => new(
                WhyCause.StoreDown, $"The {store} accepts connections from {node.Node}, but has not answered logins since {Time(bad.DownSince!.Value)}."),
            var problem when bad.Code == AdminCodes.StoreCertificate =>
                new(WhyCause.StoreCertificate, $"The certificate of the {store} is refused by {node.Node}: {problem}."),
            var problem => new(WhyCause.StoreDown, $"The {store} does not answer {node.Node}: {problem}."),
        };
    }
}
