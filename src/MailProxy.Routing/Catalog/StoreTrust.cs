using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Routing.Catalog;

/// <summary>How the certificate of one store is verified, if not as those of the others.</summary>
/// <param name="Authorities">The only CAs to trust for this store. Null for the common ones.</param>
/// <param name="Name">The name for which the certificate must be valid. Null for the address that is dialled.</param>
public sealed record StoreTrust(X509Certificate2Collection? Authorities, string? Name);
