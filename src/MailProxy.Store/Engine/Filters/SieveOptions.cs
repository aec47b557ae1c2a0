using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Filters;

/// <summary>Settings of Sieve (docs/store-sieve.md).</summary>
public sealed class SieveOptions
{
    /// <summary>
    /// Name or address of the SMTP server that relays redirected mail and vacation replies. The store connects without TLS and without a login. If empty,
    /// scripts with redirect or vacation are refused.
    /// </summary>
    public string RelayHost { get; set; } = "";

    /// <summary>Port of the relay.</summary>
    [Range(1, 65_535)]
    public int RelayPort { get; set; } = 25;

    /// <summary>
    /// Time limit for sending all redirects of one message. Its vacation replies have a separate limit of the same length. The delivery waits until redirects
    /// and replies are done.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan RelayTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Characters that begin a subaddress, which scripts see as :detail. Use the same as in the proxies' Directory:RecipientDelimiter.</summary>
    public string RecipientDelimiter { get; set; } = "+";

    internal bool MaySend => RelayHost.Length > 0;

    internal IEnumerable<string> Validate(string path) => SettingRanges.Validate(this, path).Concat(
        MaySend && Uri.CheckHostName(RelayHost) == UriHostNameType.Unknown
            ? [$"{path}:{nameof(RelayHost)}: write a host name or an address, without a port."] : []);
}
