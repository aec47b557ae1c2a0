using MailProxy.Http;

namespace MailProxy.Hosting;

/// <summary>Creates the signer of the tokens with which proxies log in at stores.</summary>
internal static class StoreTokenFile
{
    /// <summary>Creates the signer of a proxy's tokens. Returns null if no key is configured.</summary>
    public static StoreTokenSigner? Signer(StoresOptions options, ILogger logger, TimeProvider time) =>
        string.IsNullOrEmpty(options.TokenKeyFile) ? null : new StoreTokenSigner(options.TokenKeyFile, options.TokenIssuer, logger, time);

    /// <summary>
    /// Returns a function that chooses the credentials with which the proxy forwards a user's HTTP request to a store. With the login method <c>token</c>, the
    /// function signs a token.
    /// </summary>
    public static StoreTokenSource Source(StoresOptions options, StoreTokenSigner? signer) => (store, user) =>
        StoreLoginMethods.Of(store, options.Login) switch
        {
            StoreLoginMethod.Password or StoreLoginMethod.Bearer => StoreTokenAnswer.ClientsOwn,
            StoreLoginMethod.Token => signer is null ? StoreTokenAnswer.Missing : new StoreTokenAnswer(true, signer.Sign(store.Id, user, "http", "")),
            _ => StoreTokenAnswer.NotNeeded,
        };
}
