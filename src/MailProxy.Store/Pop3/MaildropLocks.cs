using System.Collections.Concurrent;

namespace MailProxy.Store.Pop3;

/// <summary>Lets only one session open a user's maildrop (RFC 1939 4).</summary>
/// <param name="recent">Enforces the minimum time between two logins of a user. Null if there is no such limit.</param>
internal sealed class MaildropLocks(RecentLogins? recent = null)
{
    private readonly ConcurrentDictionary<string, bool> _held = new(StringComparer.Ordinal);

    public RecentLogins? Recent => recent;

    /// <summary>Locks a user's maildrop. Returns false if another session has locked the maildrop.</summary>
    public bool TryTake(string user) => _held.TryAdd(user, true);

    public void Release(string user) => _held.TryRemove(user, out _);
}
