namespace MailProxy.Routing.Catalog;

/// <summary>One of the addresses of a store in the configuration.</summary>
public sealed class StaticAddressOptions
{
    /// <summary>Host name or IP address. The store's certificate must be valid for it.</summary>
    [Required]
    public string Address { get; set; } = "";

    /// <summary>Port of each service at this address. If empty, the store's setting Ports applies.</summary>
    [Range(1, 65535)]
    public Dictionary<StoreService, int> Ports { get; set; } = [];

    /// <summary>
    /// An address with weight 2 gets twice as many users as an address with weight 1. An address with weight 0 is used only if no other address can be reached.
    /// </summary>
    /// <remarks>Consul allows the same weights, 0 to 65535.</remarks>
    [Range(0, 65535)]
    public int Weight { get; set; } = 1;

    public IEnumerable<string> Validate(string path)
    {
        if (Uri.CheckHostName(Address) == UriHostNameType.Unknown)
        {
            yield return $"{path}:Address: '{Address}' is neither a host name nor an IP address.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }
}
