namespace MailProxy.Directory.Providers.Sql;

/// <summary>A row of the UserQuery: a user with one of the user's passwords.</summary>
/// <param name="Hash">The stored password, or null if the row has none or the query itself checks the password.</param>
/// <param name="Verdict">
/// The query's answer about the password: true if it is right, and false if it is wrong. Null if the query does not check passwords.
/// </param>
/// <param name="Label">The name of an application password, or an empty text for the user's main password.</param>
/// <param name="IsDisabled">True if the user cannot log in, but still gets mail.</param>
/// <param name="MayActAs">The canonical names of the users on whose behalf this user may log in.</param>
/// <param name="Problem">The reason why the stored password cannot be used, or null if it can be used. The reason contains no part of the password.</param>
internal sealed record SqlCandidate(
    DirectoryUser User, PasswordHash? Hash, bool? Verdict, string Label, bool IsForProtocol, bool IsDisabled, bool IsExpired,
    IReadOnlySet<string> MayActAs, string? Problem)
{
    /// <summary>In <see cref="MayActAs"/>, this text means "all users".</summary>
    public const string Everybody = "*";

    /// <summary>
    /// True if an administrator has locked the account by putting a mark such as "!" before the stored password. A user who enters the right password is told
    /// that the account is disabled.
    /// </summary>
    public bool IsLocked { get; init; }

    /// <summary>See <see cref="PasswordLock.DisablesAccount"/>. It is the same in all rows of a user.</summary>
    public bool IsAccountLocked { get; init; }

    public bool MayBe(string other) => MayActAs.Contains(Everybody) || MayActAs.Contains(other);
}
