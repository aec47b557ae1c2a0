namespace MailProxy.Proxy.Login.AtStore;

/// <summary>Signs the tokens with which the proxy logs in at stores (see <see cref="StoreLoginMethod.Token"/>).</summary>
public interface IStoreTokenSigner
{
    /// <summary>Returns a token for one login. The token is valid for a minute, and the caller must dispose it.</summary>
    /// <param name="store">The id of the only store that may accept the token.</param>
    Secret Sign(string store, string user, string protocol, string sessionId);
}
