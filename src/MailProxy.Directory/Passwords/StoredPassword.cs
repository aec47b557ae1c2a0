namespace MailProxy.Directory.Passwords;

/// <summary>One of a user's passwords: the main password, or an application password for a single program.</summary>
/// <param name="Label">The name of an application password, or an empty text for the user's main password.</param>
/// <param name="Protocols">The protocols for which the password is valid, in lower case. Null if it is valid for all protocols.</param>
/// <param name="IsExpired">True if the user must change the password before logging in.</param>
/// <param name="IsLocked">
/// True if an administrator has locked the account by marking the stored password. A user who enters the right password is told that the account is disabled.
/// </param>
internal sealed record StoredPassword(
    PasswordHash Hash, string Label = "", IReadOnlyList<string>? Protocols = null, bool IsExpired = false, bool IsLocked = false)
{
    /// <summary>The maximum length of a label in characters. Labels are logged.</summary>
    public const int LabelLength = 64;

    public static readonly string[] KnownProtocols = ["imap", "pop3", "submission", "sieve", "http"];

    /// <summary>True if the directory has only a mark, and <see cref="Hash"/> is a decoy.</summary>
    public bool IsBareMark { get; init; }

    public PasswordMark Mark => new(Label.Length == 0, IsLocked, !IsBareMark);

    public bool IsFor(string protocol) => Protocols is null || Protocols.Contains(protocol, StringComparer.OrdinalIgnoreCase);

    public static bool IsLabel(string text) => text.Length is > 0 and <= LabelLength && !string.IsNullOrWhiteSpace(text) && !text.Any(char.IsControl);

    public override string ToString()
    {
        var kind = IsBareMark ? "a mark without a hash" : $"{{{Hash.Scheme}}}";
        return Label.Length > 0 ? $"{kind}, application password '{Label}'" : kind;
    }
}
