namespace MailProxy.Store.Engine.State;

/// <summary>Keeps a user's mailbox names in memory while they are in use. The names of a limited number of recent users stay cached after use.</summary>
internal sealed class UserCache(StoreDatabase database, LoadedMailboxes loaded, int maxIdle) : IdleCache<UserState>(maxIdle)
{
    private readonly Dictionary<string, UserState> _users = new(StringComparer.Ordinal);

    /// <summary>Returns a user's state and keeps it in memory until the caller releases it. A new user has no mailboxes.</summary>
    public UserState Acquire(string name)
    {
        UserState? user;
        lock (Gate)
        {
            if (!_users.TryGetValue(name, out user))
            {
                _users.Add(name, user = new UserState(name));
            }

            Retain(user);
        }

        try
        {
            // The database is up to date for this user, because a user with unwritten changes would still be in memory.
            user.Load(database);
        }
        catch
        {
            Release(user);
            throw;
        }

        return user;
    }

    /// <summary>Like <see cref="Acquire"/>, but returns null if the user's state is not in memory.</summary>
    public UserState? TryAcquire(string name)
    {
        lock (Gate)
        {
            if (!_users.TryGetValue(name, out var user) || !user.IsLoaded)
            {
                return null;
            }

            Retain(user);
            return user;
        }
    }

    public T Read<T>(string name, Func<UserState, T> read)
    {
        var user = Acquire(name);
        try
        {
            return read(user);
        }
        finally
        {
            Release(user);
        }
    }

    protected override int SizeOf(UserState item) => 1;

    protected override void Unload(UserState item)
    {
        _users.Remove(item.Name);
        foreach (var node in item.Mailboxes.Values)
        {
            if (node.Mailbox is { } mailbox)
            {
                loaded.Drop(mailbox);
            }
        }
    }
}
