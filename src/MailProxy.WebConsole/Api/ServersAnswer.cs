namespace MailProxy.WebConsole.Api;

/// <summary>One entry in the answer of <c>GET /servers</c>: a store that has several servers for the same mailboxes.</summary>
/// <param name="Missing">
/// The running proxies that do not take part in keeping each user on one server. While there are such proxies, a user may be on several servers.
/// </param>
/// <param name="Unconfirmed">The proxies that have not confirmed the last change.</param>
public sealed record ServersAnswer(string Store, IReadOnlyList<ServerAnswer> Servers, IReadOnlyList<string> Missing, IReadOnlyList<string> Unconfirmed);

/// <param name="Places">The number of places (groups of users, formed by a hash of the name) that are assigned to this server.</param>
public sealed record ServerAnswer(string Name, string Address, int Weight, int Places, int Sessions, string State, DateTimeOffset? Since, string? Why);
