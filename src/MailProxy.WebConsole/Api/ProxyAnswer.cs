namespace MailProxy.WebConsole.Api;

/// <summary>One entry in the answer of <c>GET /proxies</c>: a running proxy. <see cref="Node"/> is null if the proxy does not answer.</summary>
public sealed record ProxyAnswer(ListedProxy Listed, AdminNode? Node, string? Problem);

public sealed record ListedProxy(string Node, string? Version, DateTimeOffset? Started);
