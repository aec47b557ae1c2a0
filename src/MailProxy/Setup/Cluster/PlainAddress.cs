namespace MailProxy.Setup.Cluster;

/// <summary>The IP address of a machine in a cluster's file.</summary>
internal static class PlainAddress
{
    /// <summary>Returns the usual spelling (RFC 5952), or null if the text is no address at which other machines can reach one.</summary>
    public static string? Of(string? text)
    {
        // .NET also takes brackets, a port and a zone.
        if (text is null || !text.All(letter => char.IsAsciiHexDigit(letter) || letter is ':' or '.') || !IPAddress.TryParse(text, out var address))
        {
            return null;
        }

        // It also reads "10.1" and "010.0.0.1", as other addresses than people mean.
        var isAmbiguous = address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != text;
        var isLocal = IPAddress.IsLoopback(address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any) || address.IsIPv6LinkLocal;
        return isAmbiguous || isLocal || address.IsIPv4MappedToIPv6 ? null : address.ToString();
    }

    public static bool IsIpV6(string address) => address.Contains(':', StringComparison.Ordinal);
}
