namespace MailProxy.Routing.Rules;

/// <summary>A lock is named after a user, or is <c>@example.org</c> for all users of that domain.</summary>
public static class LockNames
{
    public static string OfDomain(string domain) => $"@{domain}";

    public static bool IsDomain(string name) => name.StartsWith('@');

    /// <summary>Returns the name of the lock that stops a user, or null. The user's own lock comes first.</summary>
    public static string? Find(IReadOnlyDictionary<string, string> locks, string? user)
    {
        if (user is null || locks.Count == 0)
        {
            return null;
        }

        var name = user.ToLowerInvariant();
        if (locks.ContainsKey(name))
        {
            return name;
        }

        var at = name.LastIndexOf('@');
        return at > 0 && locks.ContainsKey(name[at..]) ? name[at..] : null;
    }

    /// <summary>Returns who has locked a user and why, or null if the user is not locked.</summary>
    public static string? NoteOf(IReadOnlyDictionary<string, string> locks, string? user)
    {
        if (Find(locks, user) is not { } name)
        {
            return null;
        }

        return IsDomain(name) ? $"with all of {name[1..]} {locks[name]}" : locks[name];
    }

    /// <summary>Returns a name with its domain in ASCII, so that both forms of a domain give the same text.</summary>
    public static string InAscii(string name) =>
        Ascii.IsValid(name.AsSpan(name.LastIndexOf('@') + 1)) ? name : DomainForm.OtherName(name) ?? name;
}
