using MailProxy.Operations.Diagnostics;
using MailProxy.Operations.Mail;

namespace MailProxy.Operations.Audit;

public sealed record AuditRequest : Request<AuditAnswer>
{
    [Option("The newest lines at most.", Min = 1, Max = AuditTrail.Most)]
    public int Limit { get; init; } = 100;
}

/// <param name="Lines">The oldest first.</param>
public sealed record AuditAnswer(IReadOnlyList<AuditLine> Lines, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>The times among these lines for which a node may lack lines.</summary>
    public IReadOnlyList<NodeGap> Gaps { get; init; } = [];

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override IEnumerable<string> Losses => Gaps.Select(gap => gap.ToText("audit", TimeZoneInfo.Utc));

    internal override string ToText()
    {
        var table = new TextTable("TIME", "NODE", "OPERATOR", "CLIENT", "COMMAND", "RESULT");
        Lines.ToList().ForEach(line => table.Add(Diagnosis.Time(line.Time), line.Node, line.Operator, line.Client, line.Command, line.Result));
        var none = Gaps.Count + Unanswered.Count == 0 ? "No audit line was found." : "No audit line was found, but the search is incomplete.";
        return Lines.Count == 0 ? none : table.ToString();
    }
}
