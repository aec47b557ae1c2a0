using MailProxy.Nodes.Reloading;

namespace MailProxy.Operations.Proxies;

public sealed record ReloadedProxy(string Name, AdminReload Value) : Answer<AdminReload>(Value)
{
    internal override bool IsGood => Value.Errors.Count + Value.Problems.Count == 0;

    internal override string ToText()
    {
        var problems = Value.Problems.Select(problem => $"Not done: {problem}");
        if (Value.Errors.Count > 0)
        {
            return string.Join('\n', problems.Prepend($"{Name} changed nothing, because its configuration has errors:\n  {string.Join("\n  ", Value.Errors)}"));
        }

        var lines = new List<string>
        {
            Value.Applied.Count > 0 ? $"{Name} applied: {string.Join(", ", Value.Applied)}."
                : Value.Problems.Count > 0 ? $"{Name} could not use all of its files:"
                : $"{Name} read its files again; no setting has changed that can be applied without a restart.",
        };
        if (Value.NeedRestart.Count > 0)
        {
            lines.Add($"These changes need a restart: {string.Join(", ", Value.NeedRestart)}.");
        }

        lines.AddRange(problems);
        lines.AddRange(Value.Warnings.Select(warning => $"Warning: {warning}"));
        return string.Join('\n', lines);
    }
}
