namespace MailProxy.Directory;

/// <summary>A login name that contains two users: <c>alice@example.org*admin</c> lets the master user admin log in as alice.</summary>
/// <param name="User">The user whose mail the master user opens.</param>
/// <param name="Master">The master user, whose password is checked.</param>
public readonly record struct MasterName(string User, string Master)
{
    /// <summary>
    /// Splits a name at its first separator, as Dovecot does. Returns null if the name has no separator, or if one of the two names would be empty.
    /// </summary>
    /// <param name="separator">The character between the two user names, or an empty text if names are never split.</param>
    public static MasterName? Of(string name, string separator)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(separator);
        var at = separator.Length == 0 ? -1 : name.IndexOf(separator, StringComparison.Ordinal);
        return at > 0 && at + separator.Length < name.Length ? new MasterName(name[..at], name[(at + separator.Length)..]) : null;
    }
}
