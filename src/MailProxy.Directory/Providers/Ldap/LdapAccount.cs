namespace MailProxy.Directory.Providers.Ldap;

/// <param name="Dn">The distinguished name (DN) of the entry.</param>
/// <param name="IsDisabled">True if the user cannot log in, but still gets mail.</param>
/// <param name="MayActAs">The names of the users on whose behalf this user may log in, as the entry writes them.</param>
/// <param name="Passwords">The password hashes, or an empty list if the LDAP server checks passwords itself.</param>
/// <param name="AppPasswords">The application passwords with their labels, or an empty list if the LDAP server checks passwords itself.</param>
internal sealed record LdapAccount(
    DirectoryUser User, string Dn, bool IsDisabled, bool IsExpired, IReadOnlyList<string> MayActAs, IReadOnlyList<string> Passwords,
    IReadOnlyList<string> AppPasswords)
{
    /// <summary>
    /// True if the account is disabled by the LDAP server's own attribute, such as <c>nsAccountLock</c>. The server then refuses every login.
    /// </summary>
    public bool IsLocked { get; init; }

    /// <summary>True if there were so many wrong passwords that the server may refuse even the right password for some time.</summary>
    public bool IsPaused { get; init; }

    /// <summary>An opaque version string that changes whenever the entry or its password changes. Empty if the server does not report changes.</summary>
    public string Changed { get; init; } = "";

    public bool MayBe(LdapAccount other) => MayActAs.Contains("*") || MayActAs.Contains(other.User.Name, StringComparer.OrdinalIgnoreCase);

    public override string ToString() => User.Name;
}
