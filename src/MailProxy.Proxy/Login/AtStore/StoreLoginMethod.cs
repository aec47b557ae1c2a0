namespace MailProxy.Proxy.Login.AtStore;

/// <summary>The method by which the proxy logs in at a store for a user.</summary>
public enum StoreLoginMethod
{
    /// <summary>The proxy uses its TLS client certificate, and SASL EXTERNAL with the user's name. No password is sent.</summary>
    External,

    /// <summary>
    /// The proxy uses SASL OAUTHBEARER (RFC 7628) with a token that it signs for this login. No password is sent, and no client certificate is needed.
    /// </summary>
    Token,

    /// <summary>The proxy uses SASL PLAIN with its own account (authcid) and the user's name (authzid).</summary>
    Master,

    /// <summary>
    /// The proxy sends the client's own password. If the client sent a token, the proxy passes the token on, as the method <see cref="Bearer"/> does.
    /// </summary>
    Password,

    /// <summary>
    /// The proxy sends the client's own OAuth token by OAUTHBEARER, or by XOAUTH2 if the store offers nothing else. With this method, clients that send a
    /// password cannot log in.
    /// </summary>
    Bearer,

    /// <summary>The proxy sends the user's name with the password of its own account, which all users have at the store.</summary>
    Common,
}
