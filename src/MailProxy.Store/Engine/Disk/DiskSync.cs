namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// Writes and syncs many message files in parallel, because the file system can then complete several syncs with one journal commit. This class uses dedicated
/// threads, because the thread pool has too few.
/// </summary>
internal sealed class DiskSync : IDisposable
{
    private const int StackOctets = 256 * 1024;

    private readonly WorkQueue<Action> _queue = new();
    private readonly List<Thread> _threads = [];

    public DiskSync(int threadCount)
    {
        for (var i = 0; i < threadCount; i++)
        {
            var thread = new Thread(Run, StackOctets) { IsBackground = true, Name = $"store fsync {i}" };
            _threads.Add(thread);
            thread.Start();
        }
    }

    /// <summary>Runs <paramref name="work"/> on one of this object's threads. The work must not throw. Returns false if the store is stopping.</summary>
    public bool TryPost(Action work) => _queue.TryAdd(work);

    /// <summary>Runs <paramref name="work"/> on one of this object's threads. If the work throws, the task fails.</summary>
    /// <exception cref="StoreFaultException">The store is stopping.</exception>
    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isTaken = TryPost(() =>
        {
            try
            {
                work();
                done.SetResult();
            }
            catch (Exception error)
            {
                done.SetException(error);
            }
        });
        return isTaken ? done.Task : Task.FromException(StoreFaultException.Stopping());
    }

    public void Dispose()
    {
        _queue.Complete();
        _threads.ForEach(thread => thread.Join());
    }

    private void Run()
    {
        while (_queue.Take(out var work))
        {
            work();
        }
    }
}
