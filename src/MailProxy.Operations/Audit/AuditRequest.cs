using MailProxy.Operations.Diagnostics;

namespace MailProxy.Operations.Audit;

public sealed record AuditRequest : Request<AuditAnswer>
{
    [Option("The newest lines at most.", Min = 1, Max = AuditTrail.Most)]
    public int Limit { get; init; } = 100;
}

/// <param name="Lines">The oldest first.</param>
public sealed record AuditAnswer(IReadOnlyList<AuditLine> Lines, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        var table = new TextTable("TIME", "NODE", "OPERATOR", "CLIENT", "COMMAND", "RESULT");
        Lines.ToList().ForEach(line => table.Add(Diagnosis.Time(line.Time), line.Node, line.Operator, line.Client, line.Command, line.Result));
        return Lines.Count == 0 ? "No audit line was found." : table.ToString();
    }
}
