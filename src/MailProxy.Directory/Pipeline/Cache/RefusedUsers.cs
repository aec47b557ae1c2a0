namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// Remembers the accounts and passwords that the directory has recently refused. The cache may still hold successful logins
/// with them, one for each protocol and address. These entries must let nobody in. Thread-safe.
/// </summary>
/// <param name="hashKey">The secret key for the hashes of passwords.</param>
internal sealed class RefusedUsers(DirectoryCacheOptions options, byte[] hashKey, TimeProvider time)
{
    private readonly ConcurrentLru<string, long> _accounts = new(Environment.ProcessorCount, options.Capacity, StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentLru<VerdictKey, long> _passwords = new(options.Capacity);

    // The users who have an entry in _passwords. It spares the other logins a hash.
    private readonly ConcurrentLru<string, long> _mistaken = new(Environment.ProcessorCount, options.Capacity, StringComparer.OrdinalIgnoreCase);
    private volatile bool _hasAny;

    /// <summary>Call this with each answer of the directory.</summary>
    public void Note(AuthenticationRequest request, AuthenticationResult result)
    {
        var name = result.RefusedName ?? result.User?.Name ?? request.AuthenticationId;
        if (result.Outcome is AuthenticationOutcome.WrongPassword or AuthenticationOutcome.Expired || result.StoreFault is { MayBeWrongPassword: true })
        {
            // Only this password ends. Otherwise anybody's guess would take the last good answer from the user.
            _hasAny = true;
            _passwords.AddOrUpdate(VerdictKey.OfPassword(hashKey, name, request.Secret), time.GetTimestamp());
            _mistaken.AddOrUpdate(name, time.GetTimestamp());
        }
        else if (result.Outcome is AuthenticationOutcome.Disabled or AuthenticationOutcome.NoSuchUser)
        {
            _hasAny = true;
            _accounts.AddOrUpdate(name, time.GetTimestamp());
        }
    }

    /// <summary>Returns true if the directory has refused the account or the password of a successful login since then.</summary>
    public bool Overrules(Kept<AuthenticationResult> login, AuthenticationRequest request)
    {
        if (!_hasAny || login.Answer.Outcome != AuthenticationOutcome.Authenticated)
        {
            return false;
        }

        foreach (var name in (ReadOnlySpan<string?>)[request.AuthenticationId, login.Answer.User?.Name, login.Answer.Actor?.Name])
        {
            if (!string.IsNullOrEmpty(name) && IsRefusedSince(login.At, name, request.Secret))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsRefusedSince(long since, string name, Secret password)
    {
        if (_accounts.TryGet(name, out var at) && at >= since)
        {
            return true;
        }

        return _mistaken.TryGet(name, out at) && at >= since
            && _passwords.TryGet(VerdictKey.OfPassword(hashKey, name, password), out at) && at >= since;
    }
}
