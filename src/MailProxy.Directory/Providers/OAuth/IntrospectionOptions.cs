namespace MailProxy.Directory.Providers.OAuth;

/// <summary>The settings for asking the issuer about each token (introspection, RFC 7662).</summary>
public sealed class IntrospectionOptions
{
    /// <summary>
    /// Introspection URLs, e.g. https://login.example.org/introspect. If a URL fails, the next URL is asked, and the failed URL gets no requests for a while.
    /// Empty: tokens are verified by their signature.
    /// </summary>
    public List<string> Urls { get; set; } = [];

    /// <summary>Client id of the proxy at the issuer.</summary>
    public string ClientId { get; set; } = "";

    /// <summary>File with the proxy's client secret on its first line. It is read for each request.</summary>
    public string ClientSecretFile { get; set; } = "";

    /// <summary>Maximum number of connections to each URL. The connections are kept open.</summary>
    /// <remarks>If an answer takes 20 ms, 32 connections carry 1,600 logins per second.</remarks>
    [Range(1, 10_000)]
    public int Connections { get; set; } = 32;

    /// <summary>Maximum number of logins that wait for a connection. Any further login fails with a temporary error.</summary>
    [Range(0, 1_000_000)]
    public int Waiting { get; set; } = 4096;
}
