namespace MailProxy.Operations.Proxies;

public abstract record OneProxyRequest<TAnswer> : Request<TAnswer>
    where TAnswer : Answer
{
    [Argument("NODE", "The proxy's name.")]
    public required string Node { get; init; }
}

public sealed record DrainProxyRequest : OneProxyRequest<DrainingProxy>
{
    [Option("Seconds until the last session is ended. Default: the node's Drain:Deadline.", Min = 1, Max = AdminLimits.MostDrainSeconds)]
    public int? Deadline { get; init; }

    [Option("Do not wait for the end.")]
    public bool Detach { get; init; }
}

public sealed record DrainingProxy(AdminNode Value) : Answer<AdminNode>(Value)
{
    internal override string ToText()
    {
        var left = Value.SecondsLeft is { } seconds ? string.Create(CultureInfo.InvariantCulture, $", at most {seconds:0} s more") : "";
        return $"{Value.Name} {Value.State}: {Value.Sessions} sessions{left}";
    }
}

public sealed record UndrainProxyRequest : OneProxyRequest<UndrainedProxy>;

public sealed record UndrainedProxy(AdminNode Value) : Answer<AdminNode>(Value)
{
    internal override string ToText() => $"{Value.Name} {Value.State}, {ProxiesAnswer.Readiness(Value)}.";
}

public sealed record ForgetProxyRequest : OneProxyRequest<ForgottenProxy>;

public sealed record ForgottenProxy(string Node, bool Forgotten) : Answer
{
    internal override string ToText() => $"{Node} is forgotten. Make sure that the servers have no connection of it left: ss -K dst ITS-ADDRESS.";
}

public sealed record ReloadProxyRequest : OneProxyRequest<ReloadedProxy>;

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
