namespace MailProxy.Directory.Scram;

/// <summary>
/// Stands for a client certificate or a Kerberos ticket, which the client sent in place of a password. The proxy has already verified the certificate or
/// ticket, and has taken the user's name from it.
/// </summary>
/// <param name="kind">The kind of credential for the log, such as <c>certificate</c>.</param>
public sealed class VerifiedProof(string kind) : LoginProof
{
    public string Kind => kind;

    public override bool IsVerified => true;

    internal override ReadOnlyMemory<byte> Mark => default;

    internal override bool Matches(PasswordHash stored) => false;
}
