namespace MailProxy.Store.Pop3;

/// <summary>
/// Remembers each user's last login, and the INBOX as that login saw it, until <see cref="Pop3Options.LoginDelay"/> has passed. The data are only in memory.
/// </summary>
internal sealed class RecentLogins(Pop3Options options, TimeProvider time)
{
    private readonly Dictionary<string, MailboxSnapshot?> _known = new(StringComparer.Ordinal);
    private readonly Queue<(string User, long Time)> _byAge = [];

    /// <summary>True if this login comes too soon: less than LoginDelay after the user's last login.</summary>
    /// <param name="known">For an early login: the cached INBOX to show, or null if the login must be refused.</param>
    public bool IsEarly(string user, out MailboxSnapshot? known)
    {
        lock (_known)
        {
            while (_byAge.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Time) >= options.LoginDelay)
            {
                _known.Remove(_byAge.Dequeue().User);
            }

            return _known.TryGetValue(user, out known);
        }
    }

    /// <summary>Records a login and its snapshot of the INBOX. A login within the login delay does not restart the delay.</summary>
    public void Add(string user, MailboxSnapshot seen)
    {
        lock (_known)
        {
            if (options.LoginDelay > TimeSpan.Zero && _known.TryAdd(user, options.EarlyLogin == EarlyLogin.Stale ? seen : null))
            {
                _byAge.Enqueue((user, time.GetTimestamp()));
            }
        }
    }

    /// <summary>Updates the user's cached snapshot after a session has deleted these messages.</summary>
    public void Remove(string user, IReadOnlySet<uint> uids)
    {
        lock (_known)
        {
            if (_known.GetValueOrDefault(user) is { } known)
            {
                _known[user] = known with { Messages = known.Messages.With(uids.Order().Select(uid => KeyValuePair.Create(uid, (StoredMessage?)null))) };
            }
        }
    }
}
