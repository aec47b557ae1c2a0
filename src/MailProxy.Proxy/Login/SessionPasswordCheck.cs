using MailProxy.Directory.Providers.Stores;

namespace MailProxy.Proxy.Login;

/// <summary>
/// The provider <c>store</c> has a password checked here if the client's session goes to that store anyway. Where it can, the check keeps its connection, which
/// becomes the session if the directory's remaining checks and the limits let the user in.
/// </summary>
internal sealed class SessionPasswordCheck(
    SessionContext session, LoginServices services, SessionDeadline deadline, LoginAttempt attempt, IStoreDialogue dialogue) : IStoreLogin, IDisposable
{
    private StoreLogin? _login;

    /// <summary>The login that the store has accepted, with its open connection; null if there is none.</summary>
    public StoreLogin? Kept { get; private set; }

    public async ValueTask<AuthenticationResult?> TryAsync(DirectoryUser user)
    {
        await session.Connection.ReturnHomeAsync();
        RouteDecision? route = null;
        if (session.Protocol == MailProtocol.Submission && SubmissionChoice.IsForRelay(user, services, needsStore: false, out route))
        {
            return null;
        }

        using var own = new SessionDeadline(services.Deadlines, services.Settings.Limits.PreLogin, CancellationToken.None, deadline.Token) { Outer = deadline };
        var check = new PasswordCheck(services, attempt);
        Dispose();
        var login = _login = new StoreLogin(user, session, check, dialogue, services, own) { FirstRoute = route };
        try
        {
            var failure = await check.RunAsync(user, session, login, deadline.Token);
            if (failure is null && MayKeepConnection())
            {
                Kept = login;
            }
            else if (failure is null)
            {
                await login.LogOutAsync();
            }

            // The session needs this very store, so a cached answer would only lead to the same failure again.
            return DirectoryVerdict.ResultOf(user, session.Route?.StoreId, failure) with { HasAnswered = true };
        }
        finally
        {
            if (Kept is null)
            {
                login.Dispose();
            }

            session.Enter(SessionPhase.Authenticating);
        }
    }

    public void Dispose()
    {
        Kept = null;
        _login?.Dispose();
    }

    // POP3 servers may allow only one login in some minutes (RFC 2449 6.5), so no second one can follow a check.
    private bool MayKeepConnection() =>
        session.Protocol == MailProtocol.Pop3 || StoreLoginMethods.Of(session.Route!.Store!, services.Settings.Stores.Login) == StoreLoginMethod.Password;
}
