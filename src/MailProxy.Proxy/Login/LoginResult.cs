namespace MailProxy.Proxy.Login;

/// <summary>The result of one step of a login. <see cref="UserLogin.NextAsync"/> uses this value to choose the next step.</summary>
internal enum LoginResult
{
    Failed,

    Authenticated,

    Routed,

    Connected,

    /// <summary>The store accepted the login, and in <see cref="LoginMode.Session"/> the session is registered.</summary>
    LoggedIn,

    /// <summary>The user moved to another store during the login, so the login must find the new store.</summary>
    UserMoved,

    /// <summary>The store referred the user to another store, and the login continues at that store.</summary>
    Referred,

    /// <summary>The store's address does not work, and the login continues at the next address.</summary>
    AddressFailed,
}

internal readonly record struct LoginStep(LoginResult Result, FailureReport? Failure)
{
    public bool IsLast => Result is LoginResult.LoggedIn or LoginResult.Failed;

    public static implicit operator LoginStep(LoginResult result) => new(result, null);

    public static implicit operator LoginStep(FailureReport failure) => new(LoginResult.Failed, failure);
}
