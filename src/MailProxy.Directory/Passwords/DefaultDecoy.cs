namespace MailProxy.Directory.Passwords;

/// <summary>
/// A dummy hash against timing attacks. If the user is unknown, the password is compared with this hash, so that the refusal takes as long as for a wrong
/// password. As soon as the hash of any real user is known, it replaces this dummy.
/// </summary>
internal static class DefaultDecoy
{
    public static PasswordHash Value { get; } =
        PasswordParser.TryParse(Pbkdf2Writer.Write("nobody"u8), out var hash, out var error)
            ? hash
            : throw new InvalidOperationException(error);
}
