namespace MailProxy.Routing.Consul.Membership;

/// <summary>Reads what running proxies report in <c>mailproxy/proxies/</c>.</summary>
internal static class LiveProxies
{
    /// <summary>Reads a proxy's report. Returns null if the report is not valid, which means that no proxy wrote it.</summary>
    public static ProxyDocument? Read(KvPair pair)
    {
        try
        {
            return JsonSerializer.Deserialize(pair.Value, RoutingJson.Default.ProxyDocument);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static byte[] Write(ProxyDocument document) => JsonSerializer.SerializeToUtf8Bytes(document, RoutingJson.Default.ProxyDocument);

    /// <summary>
    /// Returns a message that says why the running proxies refuse a slot table, or null if they accept it. A proxy's key counts only if a Consul session holds
    /// it. Other keys belong to stopped proxies.
    /// </summary>
    public static string? SlotProblem(IEnumerable<KvPair> proxies, SlotTable table) => proxies
        .Where(pair => pair.Session is not null)
        .Select(pair => Read(pair)?.SlotCount is { } count ? SlotChange.CountProblem(count, table) : null)
        .FirstOrDefault(problem => problem is not null);
}
