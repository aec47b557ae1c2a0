using MailProxy.Directory.Lists;
using MailProxy.Directory.Passwords;

namespace MailProxy.Operations.Import;

/// <param name="Line">The number of the user's line in the file, from 1.</param>
public sealed record ImportedUser(int Line, string Name)
{
    /// <summary>
    /// The stored password with its scheme. Null if the file has no password for the user, or if the password is in <see cref="ClearPassword"/>.
    /// </summary>
    public string? Password { get; init; }

    /// <summary>The password in clear, or null if the file does not have it in clear. The password must be hashed before it is stored.</summary>
    public string? ClearPassword { get; init; }

    /// <summary>The user's store, as the file gives it: an id or a host name. Null if the file names no store.</summary>
    public string? Home { get; init; }

    public bool IsDisabled { get; init; }

    /// <summary>True if the password has expired.</summary>
    public bool IsExpired { get; init; }

    /// <summary>True if the user cannot log in with the imported password.</summary>
    public bool IsClosed => IsDisabled || IsExpired || (Password is { } stored && PasswordLock.IsLocked(stored, mayBeClear: false, out _));

    public IReadOnlyList<string> Aliases { get; init; } = [];

    public IReadOnlyDictionary<string, string> Attributes { get; init; } = new Dictionary<string, string>();

    internal bool HasClearPassword =>
        ClearPassword is not null || (Password?.Split('{', '}') is ["", var scheme, ..] && PasswordParser.IsClear(scheme));

    internal bool HadDomain { get; init; }

    /// <summary>Returns a text without the password, because the text may be shown to the operator.</summary>
    public override string ToString() => $"{Name} (line {Line})";
}

/// <param name="Users">The users in the order of the file, without duplicates.</param>
/// <param name="Errors">The errors, as one sentence each, with the number of the line but without any password.</param>
/// <param name="Ignored">Fields that are not imported, such as <c>userdb_quota_rule</c>, each with the number of users who have it.</param>
public sealed record ImportedFile(IReadOnlyList<ImportedUser> Users, IReadOnlyList<string> Errors, IReadOnlyDictionary<string, int> Ignored)
{
    internal static ImportedFile WithoutMark { get; } = new([], [$"line 1: the file {ImportText.NoMark}"], new Dictionary<string, int>());

    /// <summary>What the operator should check about servers and logins after the import: one sentence each, with the numbers of the lines.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The users' mail servers, without duplicates.</summary>
    public IReadOnlyList<ImportedServer> Servers { get; init; } = [];
}
