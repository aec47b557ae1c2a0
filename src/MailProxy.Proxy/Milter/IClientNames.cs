namespace MailProxy.Proxy.Milter;

internal interface IClientNames
{
    ValueTask<ClientName> FindAsync(IPAddress address);
}

/// <param name="Reverse">The name that the DNS gives for the address, or an empty text.</param>
/// <param name="Verified">The same if it resolves back to the address, otherwise an empty text.</param>
/// <param name="IsUnknown">True if the DNS has failed or has taken too long.</param>
internal sealed record ClientName(string Reverse, string Verified, bool IsUnknown);
