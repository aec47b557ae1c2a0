namespace MailProxy.Store.Pop3;

/// <summary>Remembers what each user's last look at the INBOX showed, until <see cref="Pop3Options.LoginDelay"/> has passed. A restart forgets it.</summary>
internal sealed class RecentLogins(Pop3Options options, TimeProvider time)
{
    private readonly Dictionary<string, MailboxSnapshot?> _known = new(StringComparer.Ordinal);
    private readonly Queue<(string User, long Time)> _byAge = [];

    /// <summary>True if the user has looked lately.</summary>
    /// <param name="known">What an early login may see, or null if it is refused.</param>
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

    /// <summary>Notes a login that has looked at the INBOX. Early logins do not make the wait longer.</summary>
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

    /// <summary>Takes messages that a session has deleted out of what early logins see.</summary>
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
