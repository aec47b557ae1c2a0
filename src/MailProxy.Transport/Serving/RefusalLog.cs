namespace MailProxy.Transport.Serving;

/// <summary>Logs the connections that a listener refuses, in few lines however many they are.</summary>
public sealed class RefusalLog : IDisposable
{
    private readonly RepeatedEvent _refusals;
    private (EndPoint? Client, LimitReached Limit) _last;

    /// <param name="address">Returns the listener's address.</param>
    public RefusalLog(Func<EndPoint> address, ILogger logger, TimeProvider time) => _refusals = new(time, count =>
    {
        var (client, limit) = _last;
        logger.LogWarning(
            "Refused {Count} connections to {EndPoint}, the last one from {Client}: the limit is reached ({Limit})", count, address(), client, limit);
    });

    public void Add(EndPoint? client, LimitReached limit)
    {
        _last = (client, limit);
        _refusals.Happened();
    }

    public void Dispose() => _refusals.Dispose();
}
