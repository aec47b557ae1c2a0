namespace MailProxy.Directory.Scram;

/// <summary>A client certificate or a Kerberos ticket, which replaces the password. It names the user, and the proxy has verified it already.</summary>
/// <param name="kind">For the log, such as <c>certificate</c>.</param>
public sealed class VerifiedProof(string kind) : LoginProof
{
    public string Kind => kind;

    public override bool IsVerified => true;

    internal override ReadOnlyMemory<byte> Mark => default;

    internal override bool Matches(PasswordHash stored) => false;
}
