namespace MailProxy.Configuration;

/// <summary>The section <c>Stores</c> of the configuration: how the proxy connects to stores.</summary>
public sealed class StoresOptions : StoreLegOptions
{
    /// <summary>TLS of connections to stores. Stores' certificates are always verified.</summary>
    public StoreTlsOptions Tls { get; set; } = new();
}
