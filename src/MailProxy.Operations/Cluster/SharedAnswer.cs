namespace MailProxy.Operations.Cluster;

/// <summary>Asks a costly question only when somebody wants to know, and gives all callers that answer for a while. Thread-safe.</summary>
internal sealed class SharedAnswer<T>(Func<Task<T>> ask, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Task<T>? _asking;
    private long _askedAt;

    /// <param name="fresh">The question is asked again if it was last asked longer ago, and is answered.</param>
    public Task<T> GetAsync(TimeSpan fresh)
    {
        lock (_gate)
        {
            if (_asking is null || (_asking.IsCompleted && time.GetElapsedTime(_askedAt) > fresh))
            {
                (_askedAt, _asking) = (time.GetTimestamp(), Task.Run(ask));
            }

            return _asking;
        }
    }
}
