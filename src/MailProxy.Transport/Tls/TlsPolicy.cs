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
    private static readonly Lazy<List<TlsCipherSuite>?> SystemSuites = new(() =>
        OpenSslLibrary.Find() is null ? OpenSslPolicy.SuitesOf(new TlsPolicy()) : null);

    public static TlsPolicy Default { get; } = new();

    /// <summary>Returns the ciphers in the form that SslStream needs, or null for its default.</summary>
    internal CipherSuitesPolicy? ForSslStream() =>
        (Ciphers ?? CipherSuites) is not null && OperatingSystem.IsLinux() ? new CipherSuitesPolicy(OpenSslPolicy.SuitesOf(this)) : null;

    /// <summary>OpenSSL's default ciphers, which include older ones that SslStream's default lacks; null if OpenSSL is not there.</summary>
    internal static CipherSuitesPolicy? SystemCiphers =>
        OperatingSystem.IsLinux() && SystemSuites.Value is { } suites ? new CipherSuitesPolicy(suites) : null;

    /// <summary>True if TLS 1.2 has only DHE ciphers, which SslStream cannot use as a server.</summary>
    internal bool HasOnlyDhe => Ciphers is not null && Versions.HasFlag(SslProtocols.Tls12) && LinuxSupport.Problem is null
        && !OpenSslPolicy.SuitesOf(this).Exists(suite => suite.ToString().Split('_') is [_, "RSA", "WITH", ..] or [_, "ECDHE", "RSA" or "ECDSA", ..]);

    /// <summary>Returns all errors as text: the name of a setting, a colon, and what to do.</summary>
    internal IEnumerable<string> Validate() => (Ciphers ?? CipherSuites ?? Curves) is null ? []
        : LinuxSupport.Problem is { } problem ? [$"{nameof(Ciphers)}: ciphers and curves can be chosen only on Linux with OpenSSL: {problem}"]
        : OpenSslPolicy.Validate(this);
}
