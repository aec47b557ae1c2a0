namespace MailProxy.Routing;

/// <summary>Something that is wrong with a proxy's routes from Consul.</summary>
public sealed record RoutingProblem(RoutingProblemCode Code, string Text)
{
    internal static RoutingProblem Other(string text) => new(RoutingProblemCode.Other, text);
}

public enum RoutingProblemCode
{
    Other,

    /// <summary>Consul does not answer.</summary>
    ConsulSilent,

    /// <summary>Consul has lost entries, and the known ones stay in use.</summary>
    KeptAfterLoss,
}
