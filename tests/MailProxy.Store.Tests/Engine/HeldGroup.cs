using MailProxy.Store.Engine.Commit;

namespace MailProxy.Store.Tests.Engine;

/// <summary>
/// Pauses the committer when the next group of changes is durable, but not yet visible to readers. A slow standby has the same effect.
/// </summary>
internal sealed class HeldGroup : ICommitWatcher, IDisposable
{
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly object _gate = new();
    private bool _isReleased;

    public HeldGroup(Committer committer) => committer.Watch(this);

    public Task IsWritten => _written.Task;

    public void Writing(CommitGroup group, ReadOnlyMemory<byte> rows)
    {
    }

    public void Written(CommitGroup group, bool isWritten)
    {
        lock (_gate)
        {
            while (group.MustBeDurable && !_isReleased)
            {
                _written.TrySetResult();
                Monitor.Wait(_gate);
            }
        }
    }

    public void Release()
    {
        lock (_gate)
        {
            _isReleased = true;
            Monitor.PulseAll(_gate);
        }
    }

    public void Dispose() => Release();
}
