namespace MailProxy.Hosting.Reloading;

/// <summary>
/// A user directory that can be replaced while logins use it. The new directory starts with an empty cache, and with no record of wrong passwords.
/// </summary>
internal sealed class SwitchingDirectory(IDirectoryProvider first, TimeProvider time) : DelegatingDirectory(first)
{
    // The old directory is disposed after a minute. By then, all requests to it have ended.
    private static readonly TimeSpan DisposeDelay = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _disposals = [];

    /// <summary>Replaces the directory. The method is not thread-safe.</summary>
    /// <param name="next">The new directory, which has already been started.</param>
    public void Switch(IDirectoryProvider next)
    {
        var previous = Inner;
        Inner = next;
        _disposals.RemoveAll(task => task.IsCompleted);
        _disposals.Add(DisposeLaterAsync(previous));
    }

    public override async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_disposals);
        await base.DisposeAsync();
        _stop.Dispose();
    }

    private async Task DisposeLaterAsync(IDirectoryProvider previous)
    {
        try
        {
            await Task.Delay(DisposeDelay, time, _stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The node is stopping, so the old directory is disposed at once.
        }

        await previous.DisposeAsync();
    }
}
