namespace MailProxy.Store.Engine;

/// <summary>A user's session, which begins just before the reply to the login.</summary>
/// <param name="goodbye">Asks the session to end. This callback runs at most once, on any thread.</param>
/// <param name="abort">Closes the connection at once.</param>
public sealed class UserSession(UserSessions sessions, string user, Action goodbye, Action abort) : IDisposable
{
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private int _isAsked;
    private bool _isOver;
    private Action? _ending;

    public string User => user;

    /// <summary>Completes when the session has ended.</summary>
    internal Task Over => _over.Task;

    /// <summary>Sets an action to run when the session ends, before <see cref="Over"/> completes.</summary>
    public void OnEnd(Action ending) => _ending = ending;

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            _isOver = true;
        }

        _ending?.Invoke();
        sessions.Leave(this);
        _over.TrySetResult();
    }

    internal void Goodbye()
    {
        if (Interlocked.Exchange(ref _isAsked, 1) != 0)
        {
            return;
        }

        try
        {
            goodbye();
        }
        catch (ObjectDisposedException)
        {
            // The session has just ended.
            return;
        }
    }

    // After the session's end, an HTTP connection may serve another user.
    internal void Abort()
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                abort();
            }
        }
    }
}
