using System.Collections.Concurrent;

namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Decides whether this store accepts new users. A user is new if they have no mail here yet. While the routes of a whole group of users change, new users are
/// refused for a moment, so that their first mail reaches the right store. This block has a time limit, so it ends even if the command that requested it
/// crashes. Only the committer's thread may call Close and Open.
/// </summary>
internal sealed class NewcomerGate(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (long Since, TimeSpan Lease)> _closers = new(StringComparer.Ordinal);

    /// <summary>Refuses new users for a limited time. Each call restarts that time.</summary>
    public bool Close(string move, TimeSpan lease)
    {
        _closers[move] = (time.GetTimestamp(), lease);
        return true;
    }

    /// <summary>Accepts new users again, unless another move is still blocking them.</summary>
    public bool Open(string move) => _closers.TryRemove(move, out _);

    /// <summary>Throws if new users are refused. Call this only for a user without mail here.</summary>
    /// <exception cref="StoreFaultException">The exception's kind is UserHeld.</exception>
    public void Check(string user)
    {
        foreach ((var move, (var since, var lease)) in _closers)
        {
            if (time.GetElapsedTime(since) < lease)
            {
                throw StoreFaultException.Held(user);
            }

            _closers.TryRemove(KeyValuePair.Create(move, (since, lease)));
        }
    }
}
