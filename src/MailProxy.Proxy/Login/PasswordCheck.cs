namespace MailProxy.Proxy.Login;

/// <summary>Tries a client's password at the user's store, for the directory provider <c>store</c>. The caller disposes the login.</summary>
internal sealed class PasswordCheck(LoginServices services, LoginAttempt attempt) : ILoginPurpose
{
    public bool IsPasswordUnchecked => true;

    public Outcome<StoreCredential> CredentialFor(StoreNode store, MasterAccount? refused) => StoreCredential.ForTrial(store, attempt, services.Settings);

    /// <summary>Returns null if the store accepts the password.</summary>
    /// <param name="stop">The caller's. A timeout at the store must not cancel it, so the login needs a deadline of its own.</param>
    public async ValueTask<FailureReport?> RunAsync(DirectoryUser user, IStoreClient client, StoreLogin login, CancellationToken stop)
    {
        if (services.Routing.LockOf(user.Name) is { } note)
        {
            return new(ProxyFailure.UserDisabled, $"locked: {note}", null) { Cause = FailureCause.Locked };
        }

        try
        {
            return await login.RunAsync();
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            var wasLate = services.Connector.Lateness?.WasLateSince(client.EnteredAt) == true;
            return new(ProxyFailure.StoreTimeout, "no verdict within Limits:PreLogin", null) { Store = client.Route?.StoreId, WasLate = wasLate };
        }
        catch (Exception exception) when (exception is IOException or ConnectionAbortedException)
        {
            return new(ProxyFailure.StoreUnreachable, exception.Message, null) { Store = client.Route?.StoreId };
        }
    }
}
