using MailProxy.MoveApi;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Makes the cluster's one list of problems.</summary>
internal static class ProblemList
{
    // For each kind: the problems of the same subject that explain it, so that it is left out.
    private static readonly ILookup<string, ProblemKind> Causes = new (ProblemKind Cause, ProblemKind[] Effects)[]
    {
        (StoreDown, [StoreDefersMail, StoreFailsLogins, ServerDown, StoreDefersSomeMail, StoreFailsSomeLogins, StoreSlowLogins, StoreSlowMail, NotChecked]),
        (StoreOffline, [StoreDefersMail, StoreFailsLogins, ServerDown, StoreDefersSomeMail, StoreFailsSomeLogins, NotChecked]),
        (StoreFull, [StoreDefersMail, StoreDefersSomeMail, StoreFilling]),
        (StoreDefersMail, [StoreDefersSomeMail]),
        (StoreFailsLogins, [StoreFailsSomeLogins]),
        (DirectoryDown, [DirectoryFailsSome, DirectorySlow]),
        (DirectoryLostUsers, [RegularUsersRefused]),
        (RelayFails, [RelayFailsSome]),
        (ConsulDown, [StrayBackupsUnknown, NotChecked]),
        (ProxyOutOfMemory, [ProxyNotReady]),
    }
        .SelectMany(row => row.Effects, (row, effect) => (row.Cause, Effect: effect))
        .Concat(OfFailingStore.Select(cause => (Cause: cause, Effect: StoreFailing)))
        .ToLookup(one => one.Effect.Name, one => one.Cause);

    /// <param name="others">What the command has found out itself.</param>
    public static StatusAnswer Of(IReadOnlyList<NodeAnswer<NodeFindings>> answers, IEnumerable<Finding> others, DateTimeOffset now)
    {
        var nodes = NodeCorrections.Apply(answers);
        var reports = new List<Report>();
        foreach (var node in nodes)
        {
            reports.AddRange(node.Findings.Select(finding => new Report(finding, node.Node)));
        }

        reports.AddRange(AnswerFindings.Of(answers).Concat(others).Select(finding => new Report(finding, Node: null)));
        var byProblem = reports.ToLookup(report => (report.Finding.Kind, report.Finding.Subject));
        var problems = new List<ClusterProblem>();
        foreach (var same in byProblem)
        {
            var (kind, subject) = same.Key;
            var isExplained = Causes[kind].Any(cause => byProblem[(cause.Name, subject)].Any());
            if (!isExplained)
            {
                problems.Add(Word([.. same], nodes.Count));
            }
        }

        var worstFirst = problems.OrderByDescending(problem => problem.Severity).ThenBy(problem => problem.Since ?? now)
            .ThenBy(problem => problem.What, StringComparer.Ordinal).ToList();
        var state = worstFirst.Count == 0 ? Severity.Ok : worstFirst[0].Severity;
        var stores = nodes.Count == 0 ? 0 : nodes.Max(node => node.Stores);
        return new(state, answers.Count, stores, worstFirst);
    }

    private static ClusterProblem Word(List<Report> reports, int nodes)
    {
        var (name, subject, detail, _) = reports[0].Finding;

        // What a newer proxy reports, and this version does not know, is a warning.
        var kind = ByName.GetValueOrDefault(name) ?? new(name, Severity.Warning, $"{name} {{0}}", "Not known.", "Ask with a newer version.");
        if (kind == NotChecked)
        {
            detail = SettingsComparison.Some([.. reports.Select(report => report.Finding.Detail).Distinct()], "; ");
        }

        var seenBy = reports.Select(report => report.Node).OfType<string>().Distinct().ToList();
        if (seenBy.Count > 0 && seenBy.Count < nodes && !kind.IsOfProxy)
        {
            detail += $" (seen by {SettingsComparison.Some(seenBy, ", ")})";
        }

        var what = kind.What.Replace("{0}", subject, StringComparison.Ordinal);
        var who = kind.Who.Replace("{0}", subject, StringComparison.Ordinal);
        var remedy = kind.Remedy.Replace("{0}", ShellWord.Of(subject), StringComparison.Ordinal);
        return new(kind.Severity, kind.Name, subject, what, detail, who, reports.Min(report => report.Finding.Since), remedy, seenBy);
    }

    /// <param name="Node">The proxy that has seen it, or null if the command has.</param>
    private sealed record Report(Finding Finding, string? Node);
}
