namespace MailProxy.Moves.Locating;

/// <summary>The question to one store what it has of one user.</summary>
/// <param name="User">The canonical name.</param>
/// <param name="Login">The name by which other stores than reference stores know the user.</param>
internal sealed record Look(string User, string Login)
{
    /// <summary>The server to which the user is pinned, or null.</summary>
    public string? Server { get; init; }

    /// <summary>True to ask a store that has no other way by a login, which may create a mailbox there.</summary>
    public bool MayLogIn { get; init; }

    /// <summary>True if a Dovecot's sums will do. They have no date, and count the folders that others share with the user.</summary>
    public bool IsRough { get; init; }
}
