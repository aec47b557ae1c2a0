namespace MailProxy.Proxy.Login.Authenticate;

/// <param name="AuthenticationId">
/// The name of the user who logs in: up to 255 bytes of UTF-8 without control characters. The name may be empty only with OAUTHBEARER, where the token names
/// the user.
/// </param>
/// <param name="AuthorizationId">The user that the client wants to act as. Empty if the client does not ask to act as another user.</param>
/// <param name="Secret">The password or token, which is cleared after the login. The secret is empty if the client sent a <see cref="Proof"/>.</param>
/// <param name="Mechanism">The SASL mechanism in upper case, such as <c>PLAIN</c>. <c>USER</c> stands for the commands USER and PASS of POP3.</param>
internal sealed record LoginAttempt(string AuthenticationId, string AuthorizationId, Secret Secret, string Mechanism) : IDisposable
{
    /// <summary>The SASL exchange that sends the client the server's last message, or null if the mechanism has no such message.</summary>
    public SaslExchange? Exchange { get; init; }

    public bool IsToken => Mechanism is "OAUTHBEARER" or "XOAUTH2";

    /// <summary>The client's digest or other proof that it knows the password, or null if the client sent a password or token.</summary>
    public LoginProof? Proof { get; init; }

    /// <summary>The error that makes the login fail before the directory is asked, or null if there is none.</summary>
    public FailureReport? Fault { get; init; }

    public void Dispose() => Secret.Dispose();
}
