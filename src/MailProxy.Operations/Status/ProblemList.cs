using MailProxy.MoveApi;
using MailProxy.Moves.Jobs;
using MailProxy.Moves.Room;
using MailProxy.Operations.Locating;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Stores;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Makes the cluster's one list of problems from what the proxies have found, the jobs, and the stores' room.</summary>
internal static class ProblemList
{
    // A store is soon full if less than a tenth of its room is left, or less than this.
    private const long LittleRoom = 1_000_000_000;

    private const int MostNames = 3;

    // For each kind: the problems of the same subject that explain it, so that it is left out.
    private static readonly ILookup<string, ProblemKind> Causes = new (ProblemKind Cause, ProblemKind[] Effects)[]
    {
        (StoreDown, [StoreDefersMail, StoreFailsLogins, ServerDown, StoreDefersSomeMail, StoreFailsSomeLogins, StoreSlowLogins, StoreSlowMail]),
        (StoreOffline, [StoreDefersMail, StoreFailsLogins, ServerDown, StoreDefersSomeMail, StoreFailsSomeLogins]),
        (StoreFull, [StoreDefersMail, StoreDefersSomeMail, StoreFilling]),
        (StoreDefersMail, [StoreDefersSomeMail]),
        (StoreFailsLogins, [StoreFailsSomeLogins]),
        (DirectoryDown, [DirectoryFailsSome, DirectorySlow]),
        (DirectoryLostUsers, [RegularUsersRefused]),
        (RelayFails, [RelayFailsSome]),
        (ConsulDown, [StrayBackupsUnknown]),
    }.SelectMany(row => row.Effects, (row, effect) => (row.Cause, effect.Name)).ToLookup(one => one.Name, one => one.Cause);

    public static StatusAnswer Of(
        IReadOnlyList<NodeAnswer<NodeFindings>> answers, IReadOnlyList<JobListing> jobs, IReadOnlyDictionary<string, StoreRoom> rooms, DateTimeOffset now,
        LastSearch? search = null, IReadOnlyList<Finding>? others = null)
    {
        var nodes = WithoutFalseDeaths([.. answers.Where(answer => answer.Value is not null).Select(WithoutOwnConsul)]);
        var seen = nodes.SelectMany(node => Isolate(node, nodes).Select(finding => (Finding: finding, Node: (string?)node.Node)))
            .Concat(OfSilence(answers).Concat(OfLostConsul(answers)).Concat(OfSenders(nodes)).Concat(JobFindings.Of(jobs, now))
                .Concat(OfRooms(rooms)).Select(finding => (finding, (string?)null)))
            .Concat((search?.Findings ?? []).Concat(others ?? []).Select(finding => (finding, (string?)null)))
            .ToLookup(one => (one.Item1.Kind, one.Item1.Subject));
        bool IsExplained(string kind, string subject) => Causes[kind].Any(cause => seen.Contains((cause.Name, subject)));

        List<ClusterProblem> problems =
        [
            .. seen.Where(group => !IsExplained(group.Key.Kind, group.Key.Subject))
                .Select(group => Word([.. group.Select(one => one.Item1)], [.. group.Select(one => one.Item2).OfType<string>().Distinct()], nodes.Count))
                .OrderByDescending(problem => problem.Severity).ThenBy(problem => problem.Since ?? now).ThenBy(problem => problem.What, StringComparer.Ordinal),
        ];
        return new(problems.Count == 0 ? Severity.Ok : problems[0].Severity, answers.Count, nodes.Select(node => node.Stores).DefaultIfEmpty().Max(), problems)
        {
            LastSearch = search?.Result,
        };
    }

    // What a newer proxy reports, and this version does not know, is a warning.
    private static ClusterProblem Word(List<Finding> findings, List<string> seenBy, int nodes)
    {
        var first = findings[0];
        var kind = ByName.GetValueOrDefault(first.Kind) ?? new(first.Kind, Severity.Warning, $"{first.Kind} {{0}}", "Not known.", "Ask with a newer version.");
        var some = seenBy.Count == 0 || seenBy.Count == nodes || kind.IsOfProxy ? ""
            : $" (seen by {string.Join(", ", seenBy.Take(MostNames))}{(seenBy.Count > MostNames ? $" and {seenBy.Count - MostNames} more" : "")})";
        return new(
            kind.Severity, kind.Name, first.Subject, kind.What.Replace("{0}", first.Subject, StringComparison.Ordinal), first.Detail + some,
            kind.Who.Replace("{0}", first.Subject, StringComparison.Ordinal), findings.Min(finding => finding.Since),
            kind.Remedy.Replace("{0}", ShellWord.Of(first.Subject), StringComparison.Ordinal), seenBy);
    }

    // A proxy with few connections takes a store that the others have filled for dead.
    private static List<NodeFindings> WithoutFalseDeaths(IReadOnlyList<NodeFindings> nodes)
    {
        var full = nodes.SelectMany(node => node.Findings).Where(finding => finding.Kind == ServerFull.Name).Select(finding => finding.Subject).ToHashSet();
        bool IsTrue(Finding finding) => finding.Kind != StoreDown.Name || !full.Contains(finding.Subject);
        return [.. nodes.Select(node => node with { Findings = [.. node.Findings.Where(IsTrue)] })];
    }

    // If one proxy reaches no store and another reaches some, the fault is that proxy's.
    private static IEnumerable<Finding> Isolate(NodeFindings node, IReadOnlyList<NodeFindings> all)
    {
        static bool ReachesSome(NodeFindings one) =>
            one.Findings.Count(finding => finding.Kind == StoreDown.Name || finding.Kind == StoreOffline.Name) < one.Stores;
        var down = node.Findings.Where(finding => finding.Kind == StoreDown.Name).ToList();
        var told = node.Findings.FirstOrDefault(finding => finding.Kind == ProxyIsolated.Name);
        return told is null && (down.Count == 0 || ReachesSome(node) || !all.Any(ReachesSome)) ? node.Findings :
        [
            down.Count == 0 ? told! : ProxyIsolated.At(node.Node, $"{down[0].Subject}, {down[0].Detail}", down.Max(finding => finding.Since)),
            .. node.Findings.Where(finding => finding != told && ByName.GetValueOrDefault(finding.Kind) is not { IsOfStore: true }),
        ];
    }

    private static IEnumerable<Finding> OfSilence(IReadOnlyList<NodeAnswer<NodeFindings>> answers) => answers.Values().Count == 0
        ? [NoProxy.At("", answers is [var first, ..] ? $"{first.Proxy.Node}: {first.Problem}" : "Consul lists none")]
        : answers.Unanswered().Select(proxy => ProxySilent.At(proxy.Node, proxy.Problem));

    private static IEnumerable<Finding> OfLostConsul(IReadOnlyList<NodeAnswer<NodeFindings>> answers) =>
        from answer in answers
        where answer is { Proxy.HasLostConsul: true, Value: not null }
        let told = answer.Value!.Findings.FirstOrDefault(IsAboutConsul)
        select ProxyLostConsul.At(answer.Proxy.Node, told?.Detail ?? "it has no session there", told?.Since);

    // Consul itself has just answered, so what such a proxy says about it is that proxy's own problem.
    private static NodeFindings WithoutOwnConsul(NodeAnswer<NodeFindings> answer) => answer.Proxy.HasLostConsul
        ? answer.Value! with { Findings = [.. answer.Value.Findings.Where(finding => !IsAboutConsul(finding))] }
        : answer.Value!;

    private static bool IsAboutConsul(Finding finding) => finding.Kind == ConsulDown.Name || finding.Kind == RoutingWarns.Name;

    private static IEnumerable<Finding> OfSenders(IReadOnlyList<NodeFindings> nodes) =>
        nodes.Select(node => node.AlarmRecipients).Where(count => count > 0).DefaultIfEmpty(int.MaxValue).Min() is var alarm
            ? SendersAnswer.Add(nodes.SelectMany(node => node.Senders)).Where(sender => sender.Recipients >= alarm && !sender.IsLocked)
                .Select(sender => HeavySender.At(sender.User, $"{sender.Recipients} recipients in other domains within an hour, last from {sender.Client}", sender.Since))
            : [];

    private static IEnumerable<Finding> OfRooms(IReadOnlyDictionary<string, StoreRoom> rooms) =>
        from room in rooms
        where room.Value.FreeOctets < Math.Max(LittleRoom, (room.Value.Octets ?? 0) / 9)
        select StoreFilling.At(room.Key, $"{RoomOperations.Size(room.Value.FreeOctets)} are left");
}
