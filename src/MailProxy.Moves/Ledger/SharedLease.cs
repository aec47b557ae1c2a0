namespace MailProxy.Moves.Ledger;

/// <summary>One Consul session for the locks of all moves that a command runs at the same time. A session of its own would cost each move two writes.</summary>
internal sealed class SharedLease(RetryingConsul consul)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Task<ConsulLease>, int> _users = [];
    private Task<ConsulLease>? _current;
    private int _count;

    /// <summary>The number of moves that have a share.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Returns a share of the session, which the caller must give to <see cref="LeaveAsync"/>.</summary>
    /// <param name="name">The name that Consul shows, if the session is new.</param>
    public async Task<LeaseShare> JoinAsync(string name, CancellationToken stop)
    {
        Task<ConsulLease> session;
        lock (_gate)
        {
            if (_current is null or { IsCompleted: true, IsCompletedSuccessfully: false } or { IsCompleted: true, Result.Lost.IsCancellationRequested: true })
            {
                _current = consul.RunAsync(() => ConsulLease.OfCommandAsync(consul.Client, name, consul.Time, stop), stop);
            }

            session = _current;
            (_users[session], _count) = (_users.GetValueOrDefault(session) + 1, _count + 1);
        }

        try
        {
            return new(await session, session);
        }
        catch
        {
            Leave(session, isSpoilt: true);
            throw;
        }
    }

    /// <summary>Ends the session if no other move uses it.</summary>
    /// <param name="isSpoilt">True if the session is lost, or may hold a lock that must end. No further move then joins it.</param>
    public ValueTask LeaveAsync(LeaseShare share, bool isSpoilt) => Leave(share.Session, isSpoilt) ? share.Lease.DisposeAsync() : ValueTask.CompletedTask;

    private bool Leave(Task<ConsulLease> session, bool isSpoilt)
    {
        lock (_gate)
        {
            _count--;
            var isLast = --_users[session] == 0 && _users.Remove(session);
            _current = _current == session && (isLast || isSpoilt) ? null : _current;
            return isLast;
        }
    }
}

internal sealed record LeaseShare(ConsulLease Lease, Task<ConsulLease> Session);
