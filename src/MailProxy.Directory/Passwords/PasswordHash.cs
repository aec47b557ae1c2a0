namespace MailProxy.Directory.Passwords;

/// <summary>
/// A stored password, with which a client's password can be compared. Stored passwords are made by <see cref="PasswordParser.TryParse"/>. This class is
/// immutable and thread-safe. The method ToString returns only the scheme.
/// </summary>
public abstract class PasswordHash
{
    private protected PasswordHash(string scheme) => Scheme = scheme;

    /// <summary>The name of the scheme in upper case, such as <c>SSHA512</c>.</summary>
    public string Scheme { get; }

    /// <summary>
    /// True if a comparison takes only microseconds. Such a comparison runs on the caller's thread, because switching threads would take longer.
    /// </summary>
    internal virtual bool IsCheap => false;

    /// <summary>A digest of the stored text, if a comparison is slow. Otherwise null.</summary>
    internal UInt128? Identity { get; set; }

    /// <summary>The memory that a comparison takes, in KiB, if that is more than a few.</summary>
    internal virtual int Memory => 0;

    /// <summary>Compares a password. The time of the comparison does not depend on how much of the password is right.</summary>
    /// <exception cref="InvalidOperationException">The system's library failed, for example for lack of memory. The password may still be right.</exception>
    public bool Verify(ReadOnlySpan<byte> password)
    {
        // A password with a NUL is always refused (RFC 4616 2). Otherwise a wrong password could match: crypt(3) ignores everything after a NUL, and HMAC
        // ignores NULs at the end (RFC 2104 2).
        return !password.Contains((byte)0) && Matches(password);
    }

    private protected abstract bool Matches(ReadOnlySpan<byte> password);

    public sealed override string ToString() => $"{{{Scheme}}}***";
}
