using MailProxy.Directory.Pipeline.Access;
using MailProxy.Directory.Providers.AuthHttp;

namespace MailProxy.Proxy.Accept;

public sealed class ListenerOptions
{
    /// <summary>Protocol of this listener.</summary>
    [Required]
    public MailProtocol? Protocol { get; set; }

    /// <summary>
    /// IP address to listen on. Use 0.0.0.0 for all IPv4 addresses, :: for all addresses. If another listener uses the port for IPv4, :: serves only IPv6.
    /// Empty: 0.0.0.0. An lmtp listener must have an address, because it takes mail from everybody who reaches it.
    /// </summary>
    public string Address { get; set; } = "";

    /// <summary>TCP port. 0: any free port.</summary>
    [Required, Range(0, 65535)]
    public int Port { get; set; } = -1;

    /// <summary>none: no TLS. starttls: clients start TLS by STARTTLS or STLS. implicit: TLS from the first byte.</summary>
    public ListenerTlsMode Tls { get; set; } = ListenerTlsMode.StartTls;

    /// <summary>Maximum number of connections of this listener. Limits:Connections and Limits:ConnectionsPerAddress apply as well.</summary>
    [Range(1, double.PositiveInfinity)]
    public int Connections { get; set; } = 100_000;

    /// <summary>
    /// Whether connections begin with a PROXY protocol header (version 1 or 2), which comes before TLS. off: no connection has the header. required: every
    /// connection must have it, and only TrustedPeers may connect. trusted: connections from TrustedPeers must have it, and other clients connect without it.
    /// </summary>
    public ProxyHeaderMode ProxyHeader { get; set; } = ProxyHeaderMode.Off;

    /// <summary>
    /// Networks (192.0.2.0/24) or addresses of the load balancers and proxies in front of this listener. Only these peers are allowed to pass on the real
    /// client's address. They can use XCLIENT, IMAP ID or a PROXY protocol header. The header needs ProxyHeader set to required or trusted.
    /// </summary>
    public List<string> TrustedPeers { get; set; } = [];

    /// <summary>
    /// TrustedPeers end their clients' TLS, and forward only encrypted sessions to this listener. Connections from these peers then count as encrypted: they
    /// may carry passwords, and are not offered STARTTLS. Other clients still need TLS.
    /// </summary>
    public bool TlsTerminated { get; set; }

    /// <summary>
    /// Further request headers for an auth_http service, for logins at this listener. Like auth_http_header in one of nginx's server blocks. They replace
    /// headers of the same name in Directory:HttpAuth:Headers.
    /// </summary>
    public List<string> AuthHeaders { get; set; } = [];

    internal string AuthKey => field ??= $"{Name} {Port} {string.Join('\n', AuthHeaders)}";

    /// <summary>True if <see cref="TrustedPeers"/> has this peer.</summary>
    public bool Trusts(IPEndPoint? peer) => Trusted.Contains(peer);

    internal PeerNetworks Trusted => field ??= new PeerNetworks(TrustedPeers);

    public IPEndPoint EndPoint => new(IPAddress.Parse(BoundAddress), Port);

    /// <summary><see cref="Address"/>, or its default.</summary>
    public string BoundAddress => Address.Length > 0 ? Address : "0.0.0.0";

    /// <summary>The listener's name in logs and errors, e.g. <c>imap</c>, or <c>imaps</c> with implicit TLS.</summary>
    public string Name => (Protocol, Tls) switch
    {
        (MailProtocol.Imap, ListenerTlsMode.Implicit) => "imaps",
        (MailProtocol.Pop3, ListenerTlsMode.Implicit) => "pop3s",
        (MailProtocol.Submission, ListenerTlsMode.Implicit) => "submissions",
        (MailProtocol.Sieve, ListenerTlsMode.Implicit) => "sieves",
        var (protocol, _) => ProtocolNames.Of(protocol ?? MailProtocol.Imap),
    };

    /// <summary>True if both listeners have equal settings. When the configuration is read again, a listener with unchanged settings stays open.</summary>
    public bool IsSameAs(ListenerOptions other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return (Protocol, BoundAddress, Port, Tls, Connections, ProxyHeader) == (other.Protocol, other.BoundAddress, other.Port, other.Tls, other.Connections,
            other.ProxyHeader)
            && TlsTerminated == other.TlsTerminated
            && AuthHeaders.SequenceEqual(other.AuthHeaders, StringComparer.Ordinal)
            && TrustedPeers.SequenceEqual(other.TrustedPeers, StringComparer.Ordinal);
    }

    public IEnumerable<string> Validate(string path)
    {
        if (Protocol is null)
        {
            yield return $"{path}:Protocol: say which protocol this listener speaks: imap, pop3, submission, mx, lmtp or sieve.";
        }

        if (Protocol == MailProtocol.Lmtp && Address.Length == 0)
        {
            yield return $"{path}:Address: LMTP takes mail from everybody who reaches it, without a login or a milter. "
                + "Name an address that only your mail servers reach, such as 127.0.0.1.";
        }

        if (!IPAddress.TryParse(BoundAddress, out _))
        {
            yield return $"{path}:Address: '{Address}' is not an IP address; use 0.0.0.0 for every IPv4 address or :: for every address.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        foreach (var error in PeerNetworks.Validate(TrustedPeers, $"{path}:TrustedPeers"))
        {
            yield return error;
        }

        foreach (var error in HttpAuthOptions.ValidateHeaders(AuthHeaders, $"{path}:{nameof(AuthHeaders)}"))
        {
            yield return error;
        }

        if (AuthHeaders.Count > 0 && Protocol is MailProtocol.Mx or MailProtocol.Lmtp)
        {
            yield return $"{path}:{nameof(AuthHeaders)}: this listener has no logins. Put the headers for recipients into Directory:HttpAuth:Headers.";
        }

        if (ProxyHeader != ProxyHeaderMode.Off && TrustedPeers.Count == 0)
        {
            yield return $"{path}:TrustedPeers: name the networks of the load balancers that send the PROXY protocol header.";
        }

        if (TlsTerminated && TrustedPeers.Count == 0)
        {
            yield return $"{path}:TrustedPeers: name the networks of the load balancers that end the clients' TLS.";
        }
    }
}

/// <summary>Says which connections of a listener must begin with a PROXY header.</summary>
public enum ProxyHeaderMode
{
    Off,

    /// <summary>Every connection must begin with a PROXY header, version 1 or 2.</summary>
    Required,

    /// <summary>Connections from <see cref="ListenerOptions.TrustedPeers"/> must begin with a PROXY header. Other clients connect without it.</summary>
    Trusted,
}
