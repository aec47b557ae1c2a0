namespace MailProxy.Directory.Passwords;

/// <summary>
/// A dummy hash against timing attacks. If the user is unknown, the password is compared with this hash, so that the refusal takes as long as for a wrong
/// password. Once a real user's hash is known, that hash is used instead.
/// </summary>
internal static class DefaultDecoy
{
    public static PasswordHash Value { get; } =
        PasswordParser.TryParse(Pbkdf2Writer.Write("nobody"u8), out var hash, out var error)
            ? hash
            : throw new InvalidOperationException(error);
}
