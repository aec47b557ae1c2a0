namespace MailProxy.Store.Access.Tokens;

/// <summary>
/// Constants of the tokens with which proxies log in at stores. A token is a JWT (RFC 7519), signed with ES256. Each token names one user and one store, and is
/// valid for a single login.
/// </summary>
public static class StoreToken
{
    /// <summary>
    /// The value of <c>typ</c> in a login token's header. A token without this value is not valid for logins, even if a proxy's key has signed it (RFC 8725
    /// 3.11).
    /// </summary>
    public const string Type = "mailproxy-login+jwt";

    /// <summary>Name of the claim that holds the protocol: <c>imap</c>, <c>pop3</c>, <c>submission</c>, <c>sieve</c> or <c>http</c>.</summary>
    public const string Protocol = "protocol";

    /// <summary>Name of the claim that holds the proxy's session id.</summary>
    public const string Session = "sid";

    /// <summary>The issuer (<c>iss</c>) that tokens name if no other issuer is configured.</summary>
    public const string DefaultIssuer = "mailproxy";

    /// <summary>The lifetime of a token. One minute is enough for a login that tries several addresses of a store.</summary>
    public static TimeSpan Lifetime { get; } = TimeSpan.FromSeconds(60);

    /// <summary>The largest allowed difference between the clocks of proxies and stores.</summary>
    public static TimeSpan ClockSkew { get; } = TimeSpan.FromSeconds(30);
}
