namespace MailProxy.Operations.Proxies;

public sealed record ProxiesRequest : Request<ProxiesAnswer>;

/// <summary>A running proxy. <see cref="Node"/> is null if the proxy does not answer.</summary>
public sealed record ProxyAnswer(ProxyListing Listed, AdminNode? Node, string? Problem);
