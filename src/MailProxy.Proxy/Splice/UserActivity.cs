using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Splice;

/// <summary>
/// For each user, counts the logins and messages that are on their way to a store. A login counts until its session is registered. Callers must increment the
/// count first, and read the user's route afterwards. This order makes it safe to move a user to another store. The move first changes the route so that new
/// logins wait. If the count is zero after that, nothing can reach the old store any more.
/// </summary>
internal sealed class UserActivity
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    public event Action<string>? Ended;

    public bool IsActive(string user)
    {
        lock (_gate)
        {
            return _counts.ContainsKey(user);
        }
    }

    public void Begin(string user)
    {
        lock (_gate)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_counts, user, out _)++;
        }
    }

    /// <summary>Counts an activity of the user until the result is disposed.</summary>
    public IDisposable Count(string user)
    {
        Begin(user);
        return new Counted(this, user);
    }

    /// <summary>Call this once for each call of <see cref="Begin"/>.</summary>
    public void End(string user)
    {
        lock (_gate)
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrNullRef(_counts, user);
            if (--count > 0)
            {
                return;
            }

            _counts.Remove(user);
        }

        Ended?.Invoke(user);
    }

    private sealed class Counted(UserActivity activity, string user) : IDisposable
    {
        public void Dispose() => activity.End(user);
    }
}
