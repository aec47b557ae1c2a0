namespace MailProxy.Configuration;

/// <summary>The section <c>Stores</c> of the configuration: how the proxy connects to stores.</summary>
public sealed class StoresOptions : StoreLegOptions
{
    [Description("TLS of connections to stores. Stores' certificates are always verified.")]
    public StoreTlsOptions Tls { get; set; } = new();
}
