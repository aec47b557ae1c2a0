using MailProxy.Directory.Providers.Stores;

namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>What a session asks the directory, and what it keeps of the answer.</summary>
internal static class DirectoryLogin
{
    public static AuthenticationRequest RequestOf(LoginAttempt attempt, SessionContext session, IStoreLogin login) => new(
        attempt.AuthenticationId, attempt.AuthorizationId, attempt.Secret, attempt.Mechanism,
        ProtocolNames.Of(session.Listener.Protocol!.Value), session.Client, session.IsPrivate, session)
    {
        Proof = attempt.Proof,
        ReportsStoreVerdict = true,
        StoreLogin = login,
    };

    /// <summary>Notes in the session who has logged in.</summary>
    public static void Accept(AuthenticationResult result, LoginAttempt attempt, SessionContext session)
    {
        var user = result.User!.Name;
        (session.User, session.Mechanism) = (user, attempt.Mechanism);
        session.Transcript?.Name(user);

        // Normally result.Actor is a master user (an administrator who logs in as the user). After a login with a token, it is only the name under which the
        // token's issuer knows the user.
        session.Master = result.Actor is { } actor && !attempt.IsToken ? actor.Name : null;
        (session.HasToken, session.LoginName) = (attempt.IsToken, attempt.AuthenticationId == user ? null : attempt.AuthenticationId);
    }

    /// <summary>If a store refuses a password or an account that it has accepted before, the cache is outdated.</summary>
    public static FailureReport Review(FailureReport report, DirectoryUser user, StoreCredential? sent, IUserDirectory directory)
    {
        if (!user.IsOfStore || !report.RevokesLogin)
        {
            return report;
        }

        directory.Forget(user.Name);
        var isWrongPassword = report.IsAboutCredentials && sent?.Method == StoreLoginMethod.Password;
        return isWrongPassword ? new FailureReport(ProxyFailure.BadCredentials, $"wrong password: {report.Detail}", null) : report;
    }
}
