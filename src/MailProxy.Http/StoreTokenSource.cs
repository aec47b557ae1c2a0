using MailProxy.Routing.Catalog;

namespace MailProxy.Http;

/// <summary>Signs a token that lets the proxy send a user's request to a store.</summary>
/// <param name="user">The user's name in the directory.</param>
public delegate StoreTokenAnswer StoreTokenSource(StoreNode store, string user);

/// <param name="IsNeeded">True if the store needs a token. Other stores recognise proxies by their certificate.</param>
/// <param name="Token">The token, which the caller must dispose. Null if the store needs no token, or if this proxy cannot sign tokens.</param>
public sealed record StoreTokenAnswer(bool IsNeeded, Secret? Token)
{
    public static StoreTokenAnswer NotNeeded { get; } = new(false, null);

    /// <summary>The store gets the client's own credentials and checks them. The client gets the store's answer, even if it is 401.</summary>
    public static StoreTokenAnswer ClientsOwn { get; } = new(false, null) { IsClients = true };

    public bool IsClients { get; private init; }

    public static StoreTokenAnswer Missing { get; } = new(true, null);
}
