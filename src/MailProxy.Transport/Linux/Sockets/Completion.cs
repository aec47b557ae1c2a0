using System.Threading.Tasks.Sources;

namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// Lets a caller await an operation without an allocation for each wait. Each Completion is for one operation at a time. A reactor is a thread that serves
/// connections. Code that awaits on a reactor continues directly on that thread. All other awaits continue on the thread pool, so that they cannot block a
/// reactor.
/// </summary>
internal sealed class Completion<T> : IValueTaskSource<T>, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<T> _core;

    /// <summary>Begins an operation. The caller must have awaited the previous operation.</summary>
    public void Begin()
    {
        _core.Reset();
        _core.RunContinuationsAsynchronously = Reactor.Current is null;
    }

    /// <summary>The operation as a task, which is valid after <see cref="Begin"/>.</summary>
    public ValueTask<T> Task => new(this, _core.Version);

    public ValueTask Done => new(this, _core.Version);

    /// <summary>Ends the operation. Call this method last, because the continuation may run before this method returns.</summary>
    public void Succeed(T value) => _core.SetResult(value);

    public void Fail(Exception error) => _core.SetException(error);

    public T GetResult(short token) => _core.GetResult(token);

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
