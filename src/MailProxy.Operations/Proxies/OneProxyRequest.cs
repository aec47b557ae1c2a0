namespace MailProxy.Operations.Proxies;

public abstract record OneProxyRequest<TAnswer> : Request<TAnswer>
    where TAnswer : Answer
{
    [Argument("NODE", "The proxy's name.")]
    public required string Node { get; init; }
}

public sealed record DrainProxyRequest : OneProxyRequest<DrainingProxy>
{
    [Option("Seconds until the last session is ended. Default: the node's Drain:Deadline.", Min = 1, Max = AdminLimits.MostDrainSeconds, Placeholder = "SECONDS")]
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
    internal bool HadCopy { get; init; }

    internal override string ToText() => $"{Node} is forgotten. Make sure that the servers have no connection of it left: ss -K dst ITS-ADDRESS."
        + (HadCopy ? " If it ever starts again, bring its copy of the users up to date first." : "");
}

public sealed record ReloadProxyRequest : OneProxyRequest<ReloadedProxy>;
