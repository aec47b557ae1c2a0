namespace MailProxy.Proxy.Failures;

/// <summary>Tells apart failures that are the same for the client, but not for the operator.</summary>
public enum FailureCause
{
    /// <summary>There is no more to say than <see cref="ProxyFailure"/> does.</summary>
    Other,

    /// <summary>A rule of the directory forbids the login, whatever the password is.</summary>
    NotAllowed,

    /// <summary>The proxy has refused the store's certificate.</summary>
    StoreCertificate,

    /// <summary>The directory has no user with this name.</summary>
    UnknownUser,

    /// <summary>The directory has disabled the account, and would tell that to anybody.</summary>
    Disabled,

    /// <summary>An operator has locked the user.</summary>
    Locked,

    /// <summary>The store has refused the account, whatever the directory says of it.</summary>
    RefusedByStore,
}
