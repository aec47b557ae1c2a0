namespace MailProxy.Proxy.Login.Connect;

/// <summary>
/// The proxy's own account at the stores, with which it can log in as any user, or at a relay. While its password is replaced it has two, and a login
/// that is refused tries the other. Thread-safe.
/// </summary>
public sealed class MasterAccount
{
    // By server: the password that it has not refused last. Servers delay refusals, so not each login should begin with one.
    private readonly ConcurrentDictionary<(string Store, string? Server), MasterAccount> _preferred = new();
    private readonly MasterAccount? _other;

    /// <param name="second">Null if there is only one password.</param>
    public MasterAccount(string user, Secret password, Secret? second = null)
    {
        (User, Password) = (user, password);
        _other = second is null ? null : new(this, second);
    }

    private MasterAccount(MasterAccount first, Secret second) => (User, Password, _other, _preferred) = (first.User, second, first, first._preferred);

    public string User { get; }

    public Secret Password { get; }

    /// <summary>Returns the account with the password to try at this server.</summary>
    /// <param name="refused">What this login has tried in vain, or null.</param>
    internal MasterAccount At(StoreNode server, MasterAccount? refused = null)
    {
        if (_other is null)
        {
            return this;
        }

        return refused == this || refused == _other ? refused._other! : _preferred.GetValueOrDefault((server.Id, server.Server), this);
    }

    /// <summary>Notes a failed login with this password. Returns true if the other one is worth a try.</summary>
    internal bool MayRetry(StoreNode server, FailureReport? failure) => failure is { MayBeAboutCredentials: true } && TryPreferOther(server);

    /// <summary>Notes that this password was refused. Returns false if there is no other.</summary>
    internal bool TryPreferOther(StoreNode server)
    {
        if (_other is null)
        {
            return false;
        }

        _preferred[(server.Id, server.Server)] = _other;
        return true;
    }
}
