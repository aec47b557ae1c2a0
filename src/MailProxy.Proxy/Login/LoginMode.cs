namespace MailProxy.Proxy.Login;

/// <summary>Why <see cref="UserLogin"/> logs in at a store.</summary>
internal enum LoginMode
{
    /// <summary>The directory has let the user in. The store gets what its login method asks for, and the session is registered.</summary>
    Session,

    /// <summary>
    /// The provider <c>store</c> has the client's password checked. The connection is kept, and becomes the session if the
    /// directory's remaining checks and the limits let the user in.
    /// </summary>
    CheckAndKeep,

    /// <summary>The same for HTTP and for mail that the proxy relays. The login is followed by a logout.</summary>
    CheckOnly,
}
