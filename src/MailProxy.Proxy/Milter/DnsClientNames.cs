namespace MailProxy.Proxy.Milter;

internal sealed class DnsClientNames(TimeProvider time) : IClientNames
{
    // The time limit for the DNS. The limit is short, because the sender waits for the reply to MAIL, and milters also work without the host name.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public async ValueTask<ClientName> FindAsync(IPAddress address)
    {
        try
        {
            // The owner of a network can give its addresses any host name. A host name is therefore valid only if it resolves back to the same address.
            var found = await Dns.GetHostEntryAsync(address).WaitAsync(Patience, time);
            var name = HelloName.Of(found.HostName);
            return new(name, found.AddressList.Contains(address) ? name : "", IsUnknown: false);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            var hasNoName = exception is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };
            return new("", "", IsUnknown: !hasNoName);
        }
    }
}
