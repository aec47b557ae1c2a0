using System.ComponentModel.DataAnnotations;

namespace MailProxy.Nodes.Configuration;

public sealed class NodeOptions
{
    /// <summary>
    /// Name of this node, unique in the cluster, e.g. proxy-1. Consul lists the node under this name. If the node is a store, this name is also its store id.
    /// </summary>
    [Required, RegularExpression("^[A-Za-z0-9._-]{1,63}$")]
    public string Name { get; set; } = "";

    /// <summary>Fully qualified host name, for greetings and Received headers, e.g. mail.example.org.</summary>
    [Required]
    public string HostName { get; set; } = "";

    /// <summary>Host name or IP address at which other nodes reach this node. Empty: HostName.</summary>
    public string Address { get; set; } = "";

    /// <summary>
    /// Name for the proxies that one scheduler starts, and no other does. 'mailproxy proxies prune' may forget this node when it is silent, and that
    /// scheduler no longer lists it. Empty: only 'mailproxy proxies forget' does.
    /// </summary>
    public string Group { get; set; } = "";

    public string ReachableAddress => Address.Length > 0 ? Address : HostName;

    public IEnumerable<string> Validate(string path)
    {
        if (Name.Length is 0 or > 63 || !Name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
        {
            yield return $"{path}:Name: give this node a name of letters, digits, '-', '_' and '.', unique in the cluster.";
        }

        // In Consul, such a name would be another key: mailproxy/proxies/.origin, or the folder itself.
        if (Name.StartsWith('.'))
        {
            yield return $"{path}:Name: the name must not begin with a dot.";
        }

        if (Uri.CheckHostName(HostName) == UriHostNameType.Unknown)
        {
            yield return $"{path}:HostName: '{HostName}' is not a host name, like mail.example.org.";
        }

        if (Address.Length > 0 && Uri.CheckHostName(Address) == UriHostNameType.Unknown)
        {
            yield return $"{path}:Address: '{Address}' is neither a host name nor an IP address.";
        }
    }
}
