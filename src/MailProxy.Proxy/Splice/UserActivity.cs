using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Splice;

/// <summary>
/// For each user, counts the logins and messages that are on their way to a store. A login counts until its session is registered. Callers must increment the
/// count first, and read the user's route afterwards. This order makes it safe to move a user to another store. The move first changes the route so that new
/// logins wait. If the count is zero after that, nothing can reach the old store any more.
/// </summary>
internal sealed class UserActivity
{
    private readonly Dictionary<string, (int Count, StoreNode? Uncounted)> _counts = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    public event Action<string>? Ended;

    public bool IsActive(string user)
    {
        lock (_gate)
        {
            return _counts.ContainsKey(user);
        }
    }

    /// <summary>Returns the active users who were sent to this store while it had only one server.</summary>
    public IReadOnlyList<UncountedUse> UncountedAt(string store)
    {
        lock (_gate)
        {
            return
            [
                .. _counts.Where(entry => entry.Value.Uncounted?.Id == store)
                    .Select(entry => new UncountedUse(entry.Key, entry.Value.Uncounted!.OnlyServer ?? "")),
            ];
        }
    }

    public void Begin(string user, StoreNode? store)
    {
        lock (_gate)
        {
            ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, user, out _);
            entry = (entry.Count + 1, store is { Uses: null } ? store : entry.Uncounted);
        }
    }

    /// <summary>Counts an activity of the user until the result is disposed.</summary>
    public IDisposable Count(string user, StoreNode store)
    {
        Begin(user, store);
        return new Counted(this, user);
    }

    /// <summary>Call this once for each call of <see cref="Begin"/>.</summary>
    public void End(string user)
    {
        lock (_gate)
        {
            ref var entry = ref CollectionsMarshal.GetValueRefOrNullRef(_counts, user);
            if (--entry.Count > 0)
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
