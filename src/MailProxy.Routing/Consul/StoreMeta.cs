namespace MailProxy.Routing.Consul;

/// <summary>The metadata of the store service in Consul. Stores write this metadata, and proxies read it.</summary>
internal static class StoreMeta
{
    public const string Exclusive = "exclusive";

    public const string Login = "login";

    public const string Term = "term";

    public const string Tls = "tls";

    public static string PortKey(StoreService service) => service.ToString().ToLowerInvariant();

    public static string TlsValue(StoreTlsMode mode) => mode.ToString().ToLowerInvariant();
}
