using MailProxy.Transport.Linux;

namespace MailProxy.Transport.Tls;

/// <summary>The TLS versions and algorithms that a server allows. Null stands for OpenSSL's default.</summary>
/// <param name="Ciphers">The ciphers of TLS 1.2, as an OpenSSL cipher string.</param>
/// <param name="CipherSuites">The cipher suites of TLS 1.3, separated by colons.</param>
/// <param name="Curves">The groups for the key exchange, separated by colons. SslStream ignores them.</param>
/// <param name="PrefersOwnOrder">True if the server's order of ciphers decides, and not the client's. SslStream always uses the server's order.</param>
[SuppressMessage("Security", "CA5398", Justification = "The operator chooses among the versions that are safe.")]
public sealed record TlsPolicy(
    SslProtocols Versions = SslProtocols.Tls12 | SslProtocols.Tls13, string? Ciphers = null, string? CipherSuites = null, string? Curves = null,
    bool PrefersOwnOrder = false)
{
    public static TlsPolicy Default { get; } = new();

    /// <summary>Returns the ciphers in the form that SslStream needs, or null for its default.</summary>
    internal CipherSuitesPolicy? ForSslStream() =>
        (Ciphers ?? CipherSuites) is not null && OperatingSystem.IsLinux() ? new CipherSuitesPolicy(OpenSslPolicy.SuitesOf(this)) : null;

    /// <summary>Returns all errors as text: the name of a setting, a colon, and what to do.</summary>
    internal IEnumerable<string> Validate() => (Ciphers ?? CipherSuites ?? Curves) is null ? []
        : LinuxSupport.Problem is { } problem ? [$"{nameof(Ciphers)}: ciphers and curves can be chosen only on Linux with OpenSSL 3: {problem}"]
        : OpenSslPolicy.Validate(this);
}
