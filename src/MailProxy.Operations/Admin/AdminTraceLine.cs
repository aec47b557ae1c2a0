namespace MailProxy.Operations.Admin;

/// <summary>
/// One entry in the answer to <c>GET /v1/trace</c>, with which an operator traces logins. An entry is a protocol line or an event. It contains no password.
/// </summary>
/// <param name="Milliseconds">The time since the client connected.</param>
/// <param name="Session">The session's id, as in the log.</param>
/// <param name="From">The sender: <c>client</c>, <c>proxy</c> or <c>store</c>. The value <c>note</c> marks an event in which nothing was sent.</param>
/// <param name="To">The receiver of a line that the proxy sent: <c>client</c> or <c>store</c>. Empty for all other lines.</param>
public sealed record AdminTraceLine(DateTimeOffset Time, double Milliseconds, string Session, string From, string To, string Text);

/// <summary>Selects the logins to trace, by user, by client network, or by both. At least one of the two is set.</summary>
/// <param name="User">The user's name, as a client would send it at login.</param>
public sealed record AdminTraceFilter(string? User, IPNetwork? Client)
{
    /// <summary>Reads an address, or a network such as <c>192.0.2.0/24</c>. Returns null if the text is neither.</summary>
    public static IPNetwork? NetworkOf(string text) =>
        IPAddress.TryParse(text, out var address) ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
        : IPNetwork.TryParse(text, out var network) ? network : null;
}
