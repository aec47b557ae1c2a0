namespace MailProxy.Proxy.Login;

/// <summary>What differs between a session's <see cref="StoreLogin"/> and that of a password's check.</summary>
internal interface ILoginPurpose
{
    /// <summary>True if no directory has checked the client's password, so that anybody can cause this login.</summary>
    bool IsPasswordUnchecked { get; }

    /// <param name="refused">The proxy's account with a password that this login has tried in vain, or null.</param>
    Outcome<StoreCredential> CredentialFor(StoreNode store, MasterAccount? refused);

    /// <summary>Returns why the login must not go on with this credential, or null.</summary>
    FailureReport? FindRefusal(StoreCredential credential) => null;

    /// <summary>Called when the store has accepted the login. Returns false if the user has moved meanwhile, and the login begins again.</summary>
    bool TryFinish(StoreLogin login) => true;

    /// <summary>Has the last word on what a failure at the store means.</summary>
    FailureReport Review(FailureReport report, StoreCredential? sent) => report;
}
