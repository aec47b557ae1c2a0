using System.Security.Cryptography;

namespace MailProxy.Proxy.Login.AtStore;

/// <summary>The login method and secret that the proxy uses at a store for one session. The caller must dispose this object.</summary>
internal sealed class StoreCredential : IDisposable
{
    private readonly Secret? _own;

    private StoreCredential(StoreLoginMethod method, Secret secret, Secret? own) => (Method, Secret, _own) = (method, secret, own);

    /// <summary>The login method. If the secret is a token, the method is never <see cref="StoreLoginMethod.Password"/>.</summary>
    public StoreLoginMethod Method { get; }

    public Secret Secret { get; }

    /// <summary>True if the secret is the password or token that the client has sent.</summary>
    public bool IsClients { get; private init; }

    /// <summary>The proxy's account at the store, if its password is sent.</summary>
    public MasterAccount? Master { get; private init; }

    /// <summary>The client's password, whatever the store's login method is.</summary>
    public static Outcome<StoreCredential> ForTrial(StoreNode node, LoginAttempt attempt, ProxySettings settings)
    {
        if (StoreLoginMethods.Of(node, settings.Stores.Login) == StoreLoginMethod.Common)
        {
            return Refused($"{node.Id} has the login 'common', so it does not know its users' passwords: use another directory provider for them");
        }

        return new StoreCredential(StoreLoginMethod.Password, attempt.Secret, null) { IsClients = true };
    }

    /// <summary>
    /// Chooses the login method and secret for a store. Fails if the store's Consul service names an unknown method, or if neither the proxy nor the client has
    /// a secret for the method. After a failure, the client is told to try again later, and the log tells operators what to configure.
    /// </summary>
    /// <param name="master">The master user (an administrator who logs in as the user). Null if the client sent the user's own password.</param>
    /// <param name="refused">The proxy's account with a password that this login has tried in vain, or null.</param>
    public static Outcome<StoreCredential> For(
        StoreNode node, DirectoryUser user, string? master, LoginAttempt attempt, ProxySettings settings, string protocol, ulong sessionNumber,
        MasterAccount? refused = null)
    {
        if (StoreLoginMethods.Of(node, settings.Stores.Login) is not { } method)
        {
            return Outcome<StoreCredential>.Failed(ProxyFailure.NoRoute, $"{node.Id} asks for the login method '{node.Login}', which does not exist");
        }

        var account = settings.MasterAt(node)?.At(node, refused);
        switch (method)
        {
            case StoreLoginMethod.Master when account is null:
                return Refused($"{node.Id} asks for login 'master', but this proxy has no account there: set Stores:MasterUser and Stores:MasterPasswordFile");
            case StoreLoginMethod.Common when account is null:
                return Refused(
                    $"{node.Id} asks for login 'common', but this proxy has no password for it: "
                    + "set Stores:MasterUser and Stores:MasterPasswordFile");
            case StoreLoginMethod.Common:
                return new StoreCredential(StoreLoginMethod.Password, account.Password, null) { Master = account };
            case StoreLoginMethod.Token when settings.Tokens is null:
                return Refused($"{node.Id} asks for login 'token', but this proxy cannot sign any: set Stores:TokenKeyFile");
            case StoreLoginMethod.Token:
                var token = settings.Tokens.Sign(node.Id, user.Login?.Name ?? user.Name, protocol, SessionIds.TextOf(sessionNumber));
                return new StoreCredential(method, token, token);
            case StoreLoginMethod.Password or StoreLoginMethod.Bearer:
                return OfClient(node, method, user, master, attempt);
            default:
                return new StoreCredential(method, attempt.Secret, null) { Master = method == StoreLoginMethod.Master ? account : null };
        }
    }

    /// <summary>True if the store gets this very password, and nothing else that would let the user in.</summary>
    /// <remarks>The bytes are compared, because many services hand the client's password back as the one for the store.</remarks>
    public bool IsPassword(Secret password) =>
        Method == StoreLoginMethod.Password && CryptographicOperations.FixedTimeEquals(Secret.Octets.Span, password.Octets.Span);

    public void Dispose() => _own?.Dispose();

    private static Outcome<StoreCredential> OfClient(
        StoreNode node, StoreLoginMethod method, DirectoryUser user, string? master, LoginAttempt attempt)
    {
        // The directory can supply a secret for the login at the store. The proxy then sends this secret in place of the client's password or token. For the
        // method Bearer, this secret must be a valid token.
        if (user.Login?.Secret is { } rewritten)
        {
            var own = rewritten.Open(attempt.Secret);
            if (method == StoreLoginMethod.Password || BearerToken.IsValid(own.Octets.Span))
            {
                return new StoreCredential(method, own, own);
            }

            own.Dispose();
            return Refused($"{node.Id} asks for login 'bearer', but what the directory gives in place of the client's password is not a token");
        }

        if (master is not null)
        {
            return Refused(
                $"{node.Id} needs the password or token of {user.Name}, and {master} logged in as this user: give the store the login 'external', 'master' or "
                + "'token'");
        }

        if (attempt.Proof is not null)
        {
            return Refused(
                $"{node.Id} needs the client's own password or token, and {attempt.Mechanism} does not send one: give the store the login 'external', "
                + "'master' or 'token', or take the mechanism out of Authentication:Mechanisms");
        }

        // Never send a client's token as a password, because a store may log or save passwords.
        return attempt.IsToken ? new StoreCredential(StoreLoginMethod.Bearer, attempt.Secret, null) { IsClients = true }
            : method == StoreLoginMethod.Password ? new StoreCredential(method, attempt.Secret, null) { IsClients = true }
            : Refused($"{node.Id} asks for login 'bearer', but the client came by {attempt.Mechanism} with a password: offer OAUTHBEARER and XOAUTH2 only, or use another login for this store");
    }

    private static Outcome<StoreCredential> Refused(string detail) => Outcome<StoreCredential>.Failed(ProxyFailure.StoreRefusedLogin, detail);
}
