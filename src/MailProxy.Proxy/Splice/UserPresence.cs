namespace MailProxy.Proxy.Splice;

/// <summary>Tells whether a user has sessions on this node, or logins and messages that are on their way to a store.</summary>
internal sealed class UserPresence(SessionRegistry registry, UserClaims claims) : IUserPresence
{
    public event Action<string>? Left
    {
        add
        {
            registry.UserLeft += value;
            claims.Ended += value;
        }

        remove
        {
            registry.UserLeft -= value;
            claims.Ended -= value;
        }
    }

    // The claims are checked first, because a login has a claim until its session is in the registry.
    public bool IsPresent(string user) => claims.IsActive(user) || registry.Has(user);
}
