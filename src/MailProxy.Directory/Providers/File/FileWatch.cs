using System.Threading.Channels;

namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Calls a method when a file may have changed. The file system reports most changes at once. The whole folder is watched, because many programs write a new
/// file and then rename it. The file is also checked every two seconds, because network file systems and mounted ConfigMaps do not report changes.
/// </summary>
internal sealed class FileWatch(string path, Action check, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    /// <summary>The time between two regular checks. The time can be short, because a check only opens the file and reads its time stamp.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    // The queue has room for only one request, because one check is enough for any number of changes.
    private readonly Channel<bool> _wishes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private TaskCompletionSource _nextCheck = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FileSystemWatcher? _watcher;
    private ITimer? _timer;
    private Task _loop = Task.CompletedTask;

    public Task NextCheck => Volatile.Read(ref _nextCheck).Task;

    public void Start()
    {
        _timer = time.CreateTimer(_ => Wish(), null, PollInterval, PollInterval);
        _watcher = Watch();
        _loop = Task.Run(LoopAsync);
    }

    public async ValueTask DisposeAsync()
    {
        _watcher?.Dispose();
        if (_timer is not null)
        {
            await _timer.DisposeAsync();
        }

        _wishes.Writer.TryComplete();
        await _loop;
    }

    private void Wish() => _wishes.Writer.TryWrite(true);

    private async Task LoopAsync()
    {
        await foreach (var _ in _wishes.Reader.ReadAllAsync())
        {
            var done = Interlocked.Exchange(ref _nextCheck, new(TaskCreationOptions.RunContinuationsAsynchronously));
            try
            {
                check();
            }
            catch (Exception exception)
            {
                // An exception here means that the callback has a bug. Watching continues, because a later call may succeed.
                FileDirectoryLog.CheckFailed(logger, exception, path);
            }

            done.SetResult();
        }
    }

    private FileSystemWatcher? Watch()
    {
        try
        {
            var watcher = new FileSystemWatcher(Path.GetDirectoryName(path)!, Path.GetFileName(path))
            {
                NotifyFilter = NotifyFilters.FileName | NotifyFilters.LastWrite | NotifyFilters.Size | NotifyFilters.CreationTime,
            };
            watcher.Changed += (_, _) => Wish();
            watcher.Created += (_, _) => Wish();
            watcher.Deleted += (_, _) => Wish();
            watcher.Renamed += (_, _) => Wish();
            watcher.Error += (_, error) => NotWatched(error.GetException().Message);
            watcher.EnableRaisingEvents = true;
            return watcher;
        }
        catch (Exception exception) when (exception is IOException or ArgumentException or PlatformNotSupportedException or UnauthorizedAccessException)
        {
            // Two causes are usual: the folder does not exist yet, or the system's limit for watched folders (inotify instances) is reached.
            NotWatched(exception.Message);
            return null;
        }
    }

    private void NotWatched(string reason) => FileDirectoryLog.NotWatched(logger, path, PollInterval.TotalSeconds, reason);
}
