namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Remembers the passwords that the LDAP server has refused. Otherwise a phone that keeps retrying an old password would make the server lock the account. A
/// refused password is sent to the server again only after a pause, which grows with each refusal. A change of the user's LDAP entry ends the pause.
/// </summary>
/// <param name="longest">The longest pause before a wrong password is sent again, or zero if passwords are always sent.</param>
internal sealed class WrongPasswords(TimeSpan longest, TimeProvider time)
{
    // The maximum number of remembered passwords. Each password takes about 200 octets.
    private const int Entries = 50_000;

    // Each pause is six times as long as the previous pause: 10 minutes, an hour, 6 hours, a day. Active Directory locks an account after several failures
    // within half an hour. With these pauses, Active Directory gets the same wrong password at most twice in half an hour.
    private const int Growth = 6;

    // While an account is locked, a server may refuse even the right password. The first pause is short, so that the user can log in soon after the account is
    // unlocked.
    private static readonly TimeSpan First = TimeSpan.FromMinutes(10);

    // Passwords are remembered as hashes that are made with this key. Only this process knows the key, so the hashes are useless to anybody who copies them.
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly ConcurrentLru<string, (string User, long At, int Refusals)> _known = new(Entries);

    /// <summary>Returns true if the server has refused this password before, and the pause has not ended yet.</summary>
    public bool Has(LdapAccount account, string password) =>
        longest > TimeSpan.Zero && _known.TryGet(KeyOf(account, password), out var known)
            && time.GetElapsedTime(known.At) < PauseAfter(known.Refusals, account);

    public void Learn(LdapAccount account, string password, AuthenticationOutcome said)
    {
        var isWrong = said == AuthenticationOutcome.WrongPassword;
        if (longest <= TimeSpan.Zero || account.IsPaused || (!isWrong && (said != AuthenticationOutcome.Authenticated || account.Changed.Length == 0)))
        {
            return;
        }

        var key = KeyOf(account, password);
        var isKnown = _known.TryGet(key, out var known);

        // A refusal is ignored if the server has accepted this password before, and the user's LDAP entry has not changed since. The password is then probably
        // still right, and the refusal has another cause, such as a locked account.
        if (!isWrong || !isKnown || known.Refusals > 0)
        {
            _known.AddOrUpdate(key, (account.User.Name, time.GetTimestamp(), isWrong ? known.Refusals + 1 : 0));
        }
    }

    /// <summary>Forgets the wrong passwords of a user. Returns the number of forgotten passwords.</summary>
    public int Forget(string user)
    {
        var forgotten = 0;
        foreach (var (key, (name, _, _)) in _known)
        {
            forgotten += name.Equals(user, StringComparison.OrdinalIgnoreCase) && _known.TryRemove(key) ? 1 : 0;
        }

        return forgotten;
    }

    private TimeSpan PauseAfter(int refusals, LdapAccount account)
    {
        if (refusals == 0)
        {
            return TimeSpan.Zero;
        }

        // The pause grows only if the server reports when the user's LDAP entry last changed. Otherwise the proxy cannot notice a password change and end the
        // pause early. A user who tried a new password before it was set would then have to wait a long time.
        var pause = First;
        for (var refusal = 1; refusal < refusals && pause < longest && account.Changed.Length > 0; refusal++)
        {
            pause *= Growth;
        }

        return pause < longest ? pause : longest;
    }

    private string KeyOf(LdapAccount account, string password) =>
        Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{account.Dn}\0{account.Changed}\0{password}")));
}
