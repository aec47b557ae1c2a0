using MailProxy.Directory.Redis;
using MailProxy.Http.Autoconfig;
using MailProxy.Routing.Health;
using MailProxy.Transport;
using MailProxy.Transport.PreLogin;

namespace MailProxy.Http;

/// <summary>What the listener for users' HTTP requests needs from the rest of the proxy.</summary>
public sealed record UserTrafficParts(IUserDirectory Directory, IRouter Router, StoreHttpClientSettings Stores)
{
    /// <summary>
    /// Returns the options for a TLS handshake. The first argument is the server name that the client sent, or null if it sent
    /// none. Needed only if <see cref="HttpOptions.Tls"/> is on.
    /// </summary>
    public Func<string?, Microsoft.AspNetCore.Connections.ConnectionContext, SslServerAuthenticationOptions>? TlsFor { get; init; }

    /// <summary>Knows which store addresses are down, also for the mail protocols. Null to try all addresses.</summary>
    public StoreHealthMonitor? Health { get; init; }

    /// <summary>The protocols and ports of the proxy's mail listeners, for the autoconfiguration of mail programs.</summary>
    public IReadOnlyList<OfferedService> Mail { get; init; } = [];

    /// <summary>Tells all proxies who has signed out on the sign-in page; null if there is no Redis.</summary>
    public RedisSignOuts? SignOuts { get; init; }

    /// <summary>Gets the outcome of each request. It must not block.</summary>
    public Action<Users.RequestEnd>? Ended { get; init; }

    /// <summary>Handles the connections; null for .NET's sockets.</summary>
    public IMailTransport? Transport { get; init; }

    /// <summary>Null blocks nobody.</summary>
    public MailProxy.Directory.Pipeline.Access.BlockedNetworks? Blocked { get; init; }

    /// <summary>Null for the budget of the process.</summary>
    public PreLoginBudget? Budget { get; init; }
}
