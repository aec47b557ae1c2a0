namespace MailProxy.Directory.Scram;

/// <summary>
/// What a client sends in place of a password, to prove that it knows the password. A proof is valid for only one login on one connection, so the result is
/// never cached.
/// </summary>
public abstract class LoginProof
{
    private protected LoginProof()
    {
    }

    /// <summary>
    /// True if the proxy itself has already verified the client, so that the directory only looks up the user. False if the directory must compare the proof
    /// with the stored password, because the proof may be a guess.
    /// </summary>
    public virtual bool IsVerified => false;

    /// <summary>
    /// The server's proof for the client, or null if the mechanism has none. After a successful login, the client gets this proof
    /// (<see cref="AuthenticationResult.LastChallenge"/>).
    /// </summary>
    public ReadOnlyMemory<byte>? Answer { get; private protected set; }

    /// <summary>
    /// A value that is unique to this proof, even among proofs of the same password. LoginThrottle uses it in place of the password to count failed logins.
    /// </summary>
    internal abstract ReadOnlyMemory<byte> Mark { get; }

    /// <summary>
    /// Returns true if the proof was made with the stored password. Returns false if the proof is wrong, or if the stored password cannot verify proofs.
    /// </summary>
    internal abstract bool Matches(PasswordHash stored);

    public override string ToString() => "***";
}
