namespace MailProxy.Proxy.Milter;

internal interface IClientNames
{
    /// <summary>
    /// Returns the host name of an address, if the host name resolves back to the same address. Returns an empty text if there is no valid host name, or if the
    /// DNS takes too long.
    /// </summary>
    ValueTask<string> FindAsync(IPAddress address);
}
