using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// A queue for the engine's own threads, which sleep while they wait. BlockingCollection is not used, because its waiting threads first spin, which takes a
/// third of the store's CPU time. The queue needs no maximum length, because a session queues only one change at a time, and the entries for deleted mail are
/// small.
/// </summary>
internal sealed class WorkQueue<T>
{
    private readonly object _gate = new();
    private readonly Queue<T> _queue = [];
    private bool _isComplete;

    // The queue length at which the thread that waits in Gather is woken.
    private int _awaited;

    public bool IsEmpty => Count == 0;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _queue.Count;
            }
        }
    }

    /// <summary>Adds an item. Returns false if the queue accepts no more items.</summary>
    public bool TryAdd(T item)
    {
        lock (_gate)
        {
            if (_isComplete)
            {
                return false;
            }

            _queue.Enqueue(item);
            if (_queue.Count >= _awaited)
            {
                Monitor.Pulse(_gate);
            }

            return true;
        }
    }

    /// <summary>Waits for an item. Returns false if the queue is empty and accepts no more items.</summary>
    public bool Take([MaybeNullWhen(false)] out T item)
    {
        lock (_gate)
        {
            while (_queue.Count == 0 && !_isComplete)
            {
                Monitor.Wait(_gate);
            }

            return _queue.TryDequeue(out item);
        }
    }

    /// <summary>
    /// Waits for an item, and then takes all waiting items up to the given number. Returns false if the queue is empty and accepts no more items.
    /// </summary>
    public bool Take(List<T> items, int most)
    {
        if (!Take(out var first))
        {
            return false;
        }

        items.Add(first);
        lock (_gate)
        {
            while (items.Count < most && _queue.TryDequeue(out var next))
            {
                items.Add(next);
            }
        }

        return true;
    }

    /// <summary>
    /// Waits until the queue has the given number of items, or until the timeout. Use this method only if the queue has a single consumer thread.
    /// </summary>
    public void Gather(int count, TimeSpan limit)
    {
        lock (_gate)
        {
            if (_queue.Count < count && !_isComplete)
            {
                _awaited = count;
                Monitor.Wait(_gate, limit);
                _awaited = 0;
            }
        }
    }

    /// <summary>Accepts no more items. Waiting items can still be taken.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isComplete = true;
            Monitor.PulseAll(_gate);
        }
    }
}
