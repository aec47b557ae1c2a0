namespace MailProxy.Directory;

/// <summary>Answers who has checked a client's password or token. Each way in must ask before it serves the client.</summary>
public static class CredentialCheck
{
    /// <summary>Why a login fails that nobody checks, for the log.</summary>
    public const string NobodyChecks = "nobody would check the client's password";

    /// <summary>What the operator can do if an auth_http service is the reason.</summary>
    public const string Advice = "If your auth_http service checks each password, set HttpAuth:ChecksPasswords";

    /// <param name="login">The directory's answer.</param>
    /// <param name="isSentToStore">
    /// True if the store gets the very password or token of the client, and nothing else by which it would let the user in.
    /// </param>
    public static CheckedBy Of(AuthenticationResult login, bool isSentToStore)
    {
        ArgumentNullException.ThrowIfNull(login);
        if (login is not { Outcome: AuthenticationOutcome.Authenticated, User: not null })
        {
            return CheckedBy.Nobody;
        }

        if (!login.IsUnchecked)
        {
            return CheckedBy.Directory;
        }

        return isSentToStore ? CheckedBy.Store : CheckedBy.Nobody;
    }
}

public enum CheckedBy
{
    /// <summary>The client must be refused.</summary>
    Nobody,

    /// <summary>The directory has accepted the credentials, or the proxy has verified a certificate or a ticket.</summary>
    Directory,

    /// <summary>The client may be served only by the store, and only if that accepts the credentials.</summary>
    Store,
}
