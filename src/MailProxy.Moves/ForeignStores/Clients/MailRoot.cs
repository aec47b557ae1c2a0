namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Where one user's folders lie at a Dovecot.</summary>
/// <param name="Path">What the path of each folder begins with. With Maildir++ it ends in a dot, otherwise in a slash.</param>
internal sealed record MailRoot(string User, string Path)
{
    /// <summary>Guesses the path for another user. Only the store's answer proves it.</summary>
    public string GuessFor(string other)
    {
        var (own, others) = (PartsOf(User), PartsOf(other));
        return string.Join('/', Path.Split('/').Select(level => Array.IndexOf(own, level) is >= 0 and var at ? others[at] : level));
    }

    private static string[] PartsOf(string user) => [user, user.Split('@')[0], user.Split('@')[^1]];
}
