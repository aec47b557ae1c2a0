namespace MailProxy.Directory;

/// <summary>
/// The system that knows the users and their passwords. Errors are returned as results, not as exceptions. A temporary fault is never reported as a wrong
/// password.
/// </summary>
public interface IUserDirectory
{
    /// <summary>
    /// The kinds of credentials that this directory can check. The proxy sends only these kinds, so that the directory cannot mistake a token for a password.
    /// </summary>
    CredentialKinds Takes => CredentialKinds.Passwords;

    ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken);

    /// <summary>Returns the salt and the iteration count of a user's SCRAM keys. A SCRAM client needs both to derive the keys from the password.</summary>
    ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(StoredKeys.NotShown("this directory"));

    /// <summary>Looks up an address. An address can belong to a user, be an alias, be unknown, or be in a foreign domain.</summary>
    ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken);

    /// <summary>
    /// The reason why the directory cannot answer: one sentence for <c>/readyz?verbose</c>. Null if the directory can answer, even if only from its cache.
    /// </summary>
    string? Unreadiness { get; }

    /// <summary>Deletes the cached answers for a user's canonical name, or for a mail address. Returns the number of deleted answers.</summary>
    int Forget(string user) => 0;

    /// <summary>
    /// Returns the state of an account, for operators. The method compares no password, uses no cached answer and does not count as a login attempt. The
    /// outcome is NotAuthorized if the user is restricted to certain networks or may not use this protocol. The result then still contains the user.
    /// </summary>
    ValueTask<AuthenticationResult> InspectAsync(string user, string protocol, CancellationToken cancellationToken) =>
        AuthenticateAsync(AuthenticationRequest.ForInspection(user, protocol), cancellationToken);

    /// <summary>True if the log may show a name whose login no password has confirmed.</summary>
    /// <param name="answer">The answer to that login, or null if the directory was not asked.</param>
    bool MayLog(string name, AuthenticationResult? answer) => true;

    /// <summary>Returns the users whose logins were recently delayed or refused because of wrong passwords.</summary>
    IReadOnlyList<HeldBack> HeldBack(Func<string, bool> isMeant) => [];

    /// <summary>
    /// Forgets the wrong passwords that were counted for a user's canonical name, or for a client's IP address. Returns the number of deleted records.
    /// </summary>
    Task<int> UnblockAsync(string? user, IPAddress? client) => Task.FromResult(0);
}

/// <param name="Client">The client's IPv4 address or IPv6 network, such as <c>2001:db8:1:2::/64</c>, or an empty text on the in-memory transport.</param>
/// <param name="Wait">The delay of the last login, or zero if that login was refused.</param>
/// <param name="IsOfAddress">True if the address itself is blocked, for all users.</param>
public sealed record HeldBack(
    string User, string Client, DateTimeOffset Since, DateTimeOffset Last, TimeSpan Wait, string Reason, bool IsOfAddress);
