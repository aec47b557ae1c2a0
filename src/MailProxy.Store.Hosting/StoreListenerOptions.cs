using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Hosting;

public sealed class StoreListenerOptions
{
    /// <summary>Protocol of this listener.</summary>
    [Required]
    public StoreProtocol? Protocol { get; set; }

    /// <summary>IP address to listen on. Use 0.0.0.0 for all IPv4 addresses, :: for all addresses.</summary>
    public string Address { get; set; } = "0.0.0.0";

    /// <summary>TCP port. 0: any free port.</summary>
    [Required, Range(0, 65535)]
    public int Port { get; set; } = -1;

    /// <summary>none: no TLS. starttls: proxies start TLS by STARTTLS or STLS; not for http. implicit: TLS from the first byte.</summary>
    public ListenerTlsMode Tls { get; set; } = ListenerTlsMode.Implicit;

    public IPEndPoint EndPoint => new(IPAddress.Parse(Address), Port);

    public IEnumerable<string> Validate(string path)
    {
        if (Protocol is null)
        {
            yield return $"{path}:Protocol: say which protocol is served here: imap, pop3, lmtp, sieve or http.";
        }

        if (!IPAddress.TryParse(Address, out _))
        {
            yield return $"{path}:Address: '{Address}' is not an IP address; use 0.0.0.0 for every IPv4 address or :: for every address.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (Protocol == StoreProtocol.Http && Tls == ListenerTlsMode.StartTls)
        {
            yield return $"{path}:Tls: HTTP has no STARTTLS; use implicit.";
        }
    }
}

public enum StoreProtocol
{
    Imap,

    Pop3,

    Lmtp,

    Http,

    Sieve,
}
