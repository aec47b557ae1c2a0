namespace MailProxy.Directory;

/// <summary>Threads for blocking calls, with a limited queue of work. The threads start when the first item is queued.</summary>
internal sealed class WorkerThreads<T> : IAsyncDisposable
{
    private readonly BlockingCollection<T> _queue;
    private readonly Thread[] _threads;
    private readonly Lock _gate = new();
    private volatile bool _isStarted;

    /// <param name="waiting">The maximum number of items that wait in the queue, at least 1. Items that a thread is working on do not count.</param>
    /// <param name="work">
    /// Called once on each thread. The function takes items from the queue until the queue ends. An exception from the function would end the process.
    /// </param>
    public WorkerThreads(string name, int threads, int waiting, Action<IEnumerable<T>> work)
    {
        _queue = new BlockingCollection<T>(waiting);
        _threads =
            [.. Enumerable.Range(0, threads).Select(
                number => new Thread(() => work(_queue.GetConsumingEnumerable())) { IsBackground = true, Name = $"{name} {number}" })];
    }

    /// <summary>Adds an item to the queue. Returns false if the queue is full or was disposed.</summary>
    public bool TryAdd(T item)
    {
        try
        {
            Start();
            return _queue.TryAdd(item);
        }
        catch (InvalidOperationException)
        {
            // The queue was disposed. This block also catches ObjectDisposedException, which is derived from InvalidOperationException.
            return false;
        }
    }

    /// <summary>Waits until all queued work is done. Each item has a time limit, so the wait always ends.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _queue.CompleteAdding();
        }

        if (_isStarted)
        {
            await Task.Factory.StartNew(
                () => Array.ForEach(_threads, thread => thread.Join()), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        _queue.Dispose();
    }

    private void Start()
    {
        if (_isStarted)
        {
            return;
        }

        lock (_gate)
        {
            if (!_isStarted && !_queue.IsAddingCompleted)
            {
                Array.ForEach(_threads, thread => thread.Start());
                _isStarted = true;
            }
        }
    }
}
