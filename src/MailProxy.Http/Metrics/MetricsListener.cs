using MailProxy.Http.Hosting;

namespace MailProxy.Http.Metrics;

/// <summary>Serves only <c>/metrics</c>, for a node that is no proxy.</summary>
public sealed class MetricsListener : IAsyncDisposable
{
    private readonly MetricsCollector _metrics = new();
    private readonly KestrelHost _host;

    public MetricsListener(IPEndPoint endPoint, ILoggerFactory loggers) =>
        _host = new("metrics", endPoint, null, null, application => application.MapMetrics(_metrics), null, loggers);

    /// <exception cref="HttpListenException">The address cannot be used.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _host.StartAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(new CancellationToken(canceled: true));
        await _host.DisposeAsync();
        _metrics.Dispose();
    }
}
