using System.Collections;

namespace MailProxy.Store.Hosting;

public sealed class StoreMetricsOptions
{
    /// <summary>Address (ip:port) at which Prometheus reads /metrics, without a token. Use an internal address. Empty: none.</summary>
    public string Listen { get; set; } = "";

    internal IPEndPoint? EndPoint => IPEndPoint.TryParse(Listen, out var endPoint) && endPoint.Port > 0 ? endPoint : null;

    public IEnumerable<string> Validate(string path) =>
        Listen.Length > 0 && EndPoint is null ? [$"{path}:{nameof(Listen)}: '{Listen}' is not an address; write ip:port, such as 192.0.2.21:8081."] : [];
}
