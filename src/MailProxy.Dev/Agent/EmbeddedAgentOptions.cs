using System.Net;

namespace MailProxy.Dev.Agent;

public sealed record EmbeddedAgentOptions
{
    /// <summary>
    /// The address to listen on. Without a <see cref="ManagementToken"/> anybody who can connect may change everything, so use a loopback address.
    /// </summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The port to listen on. With port 0, the system chooses a free port: see <see cref="EmbeddedConsulAgent.Endpoint"/>.</summary>
    public int Port { get; init; } = 8500;

    /// <summary>
    /// The file in which the agent saves its keys, and the services that are registered for other nodes. Null to forget everything when the agent stops.
    /// </summary>
    public string? DataFile { get; init; }

    public string NodeName { get; init; } = "embedded";

    public string Datacenter { get; init; } = "dc1";

    /// <summary>
    /// The token that has all rights. If this token is set, access control is on: requests without a token are refused. Null to allow every request.
    /// </summary>
    public string? ManagementToken { get; init; }

    /// <summary>
    /// True to refuse keys with characters that Consul 1.21.5 does not accept in a URL, such as the <c>@</c> of a user name. ASCII letters, digits and
    /// <c>,_./\-?&amp;=</c> are allowed.
    /// </summary>
    public bool RefusesSpecialKeys { get; init; }
}
