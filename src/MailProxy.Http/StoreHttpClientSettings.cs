using MailProxy.Transport.Tls;

namespace MailProxy.Http;

/// <summary>TLS and tokens for HTTP connections to stores.</summary>
/// <param name="Tls">
/// Takes a store's address, and returns the CAs and the client certificate to use now. The certificate proves that a request comes from a proxy, so the store
/// can trust the header <c>X-MailProxy-User</c>.
/// </param>
/// <param name="Tokens">Signs tokens for stores that need a token instead of a certificate; null if no store needs one.</param>
public sealed record StoreHttpClientSettings(Func<System.Net.DnsEndPoint, TlsClientSettings> Tls, StoreTokenSource? Tokens = null)
{
    /// <summary>Returns the longest time that a request waits while its user is on hold, for example during a move to another store.</summary>
    public Func<TimeSpan> Hold { get; init; } = () => TimeSpan.Zero;

    /// <summary>Returns the longest time that a request waits for its turn to connect to a store.</summary>
    public Func<TimeSpan> Patience { get; init; } = () => TimeSpan.FromSeconds(60);

    /// <summary>Returns the source addresses for connections to a store's host, or null if the system chooses.</summary>
    public Func<string, Transport.Connections.SourceAddresses?> Sources { get; init; } = _ => null;

    /// <summary>Returns an object that is replaced when the CAs or the client certificate change.</summary>
    public Func<object?> Trust { get; init; } = () => null;

    /// <summary>The claims for which a move of a user waits. Null if no move needs to wait for requests.</summary>
    public UserClaims? Claims { get; init; }
}
