namespace MailProxy.Dev.Agent.State;

/// <summary>Queries that wait for a change. The class is not thread-safe: callers must hold the lock of <see cref="AgentState"/>.</summary>
internal sealed class Waiters
{
    private readonly LinkedList<(Func<Topic, bool> Matches, TaskCompletionSource Woken)> _waiting = new();

    /// <summary>
    /// Registers a waiting query. The returned task completes at the first matching change. The caller must always call the returned action, which removes the
    /// registration.
    /// </summary>
    public (Task Woken, Action Remove) Add(Func<Topic, bool> matches)
    {
        var woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var node = _waiting.AddLast((matches, woken));
        return (woken.Task, () => Remove(node));
    }

    public void Wake(IReadOnlyCollection<Topic> touched)
    {
        foreach (var (matches, woken) in _waiting)
        {
            if (touched.Any(matches))
            {
                woken.TrySetResult();
            }
        }
    }

    public void WakeAll()
    {
        foreach (var (_, woken) in _waiting)
        {
            woken.TrySetResult();
        }
    }

    private void Remove(LinkedListNode<(Func<Topic, bool> Matches, TaskCompletionSource Woken)> node)
    {
        if (node.List is not null)
        {
            _waiting.Remove(node);
        }
    }
}

/// <summary>A key, service or session that queries can watch for changes.</summary>
internal readonly record struct Topic(TopicKind Kind, string Name);

internal enum TopicKind
{
    Key,

    Service,

    Session,
}
