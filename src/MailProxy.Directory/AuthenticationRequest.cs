namespace MailProxy.Directory;

/// <summary>A login, with everything that a directory may use to decide about it.</summary>
/// <param name="AuthenticationId">
/// The user name as the client wrote it, in valid UTF-8 without control characters. The name may be empty if the client sends a token, because the token names
/// the user.
/// </param>
/// <param name="AuthorizationId">The user on whose behalf the client logs in, or an empty text for a normal login.</param>
/// <param name="Secret">The password or token. Empty if <see cref="Proof"/> is set or <see cref="IsVouched"/> is true.</param>
/// <param name="Mechanism">
/// The SASL mechanism in upper case, such as <c>PLAIN</c> or <c>OAUTHBEARER</c>. For HTTP's Bearer scheme (RFC 6750), the value is <c>BEARER</c>.
/// </param>
/// <param name="Client">
/// The client's IP address and port, or null on the in-memory transport. If the connection has a PROXY header, they are taken from this header.
/// </param>
/// <param name="Facts">Further facts about the client's connection, or null if the caller knows none.</param>
public sealed record AuthenticationRequest(
    string AuthenticationId, string AuthorizationId, Secret Secret, string Mechanism, string Protocol, IPEndPoint? Client, bool IsEncrypted,
    IClientFacts? Facts = null)
{
    /// <summary>The client's proof that it knows the password (SCRAM, CRAM-MD5, APOP). Null if the client sent the password or token itself.</summary>
    public LoginProof? Proof { get; init; }

    /// <summary>
    /// True if no password is to be checked. The directory then checks only that the user exists and may log in. For example, another provider has already
    /// verified the user's token. Clients cannot set this property.
    /// </summary>
    public bool IsVouched { get; init; }

    /// <summary>True if the directory has accepted this very password before, as with a sign-in cookie. If it is wrong now, that is no guess.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>
    /// True if this is not a login, but an operator's query for the state of the account. The result then also says whether the password is locked or has
    /// expired. <see cref="IsVouched"/> must be true as well.
    /// </summary>
    public bool IsInspection { get; init; }

    /// <summary>True if the caller goes on to the user's store, and ends <see cref="AuthenticationResult.Pending"/>.</summary>
    public bool ReportsStoreVerdict { get; init; }

    /// <summary>For the provider store. Null if it must check the password on a connection of its own.</summary>
    public Providers.Stores.IStoreLogin? StoreLogin { get; init; }

    public CredentialKinds Kind => Mechanism is "OAUTHBEARER" or "XOAUTH2" or "BEARER" ? CredentialKinds.Tokens : CredentialKinds.Passwords;

    /// <summary>
    /// A callback that gets one sentence for each step of the login. Null if the login is not traced. The sentences contain no secrets. The command
    /// <c>mailproxy user test</c> shows the trace. A login with a trace bypasses the cache.
    /// </summary>
    public Action<string>? Trace { get; init; }

    /// <summary>
    /// Creates the request for an operator's query about the state of an account. To bypass the cache, the request has a <see cref="Trace"/> callback that does
    /// nothing.
    /// </summary>
    internal static AuthenticationRequest ForInspection(string user, string protocol) =>
        new(user, "", new Secret([]), "PLAIN", protocol, null, IsEncrypted: true) { IsVouched = true, IsInspection = true, Trace = static _ => { } };
}

[Flags]
public enum CredentialKinds
{
    None = 0,

    Passwords = 1,

    /// <summary>An OAuth access token.</summary>
    Tokens = 2,
}
