using System.Threading.Tasks.Sources;

namespace MailProxy.Transport.Connections;

/// <summary>
/// Code that awaits this object continues on the thread pool, or on the thread that serves a connection. The object has no state, so all awaits can share it.
/// </summary>
/// <param name="post">Runs the continuation on the thread pool or on the connection's thread.</param>
internal sealed class ThreadAwaitable(Action<Action<object?>, object?> post) : IValueTaskSource
{
    public static ThreadAwaitable OfThreadPool { get; } =
        new(static (continuation, state) => ThreadPool.UnsafeQueueUserWorkItem(continuation, state, preferLocal: false));

    public void GetResult(short token)
    {
        // There is no result.
    }

    public ValueTaskSourceStatus GetStatus(short token) => ValueTaskSourceStatus.Pending;

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) => post(continuation, state);
}
