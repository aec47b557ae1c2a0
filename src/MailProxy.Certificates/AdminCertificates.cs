using System.Text.Json.Serialization;

namespace MailProxy.Certificates;

/// <summary>The answer to <c>GET /v1/certificates</c>.</summary>
/// <param name="Certificates">The certificates that the node has loaded for mail programs.</param>
/// <param name="Acme">Null if the node does not use ACME.</param>
public sealed record AdminCertificates(string Node, IReadOnlyList<AdminCertificate> Certificates, AdminAcme? Acme)
{
    /// <summary>Null if the node has no settings for customers' certificates.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AdminCustomers? Customers { get; init; }
}

/// <param name="IsOrderer">True for the one node that tests the names and orders. Only it lists the directory's domains.</param>
/// <param name="Problem">What keeps the node from following the names or the certificates; null if nothing does.</param>
public sealed record AdminCustomers(bool IsOrderer, IReadOnlyList<AdminCustomerName> Names, string? Problem);

/// <param name="IsListed">False if the node only has a certificate with this name.</param>
/// <param name="ValidUntil">Null if the node has no valid certificate for it.</param>
/// <param name="Elsewhere">Why it does not lead to this cluster; null if it does, or was not tested.</param>
/// <param name="Failure">Why its last order has failed; null if it has not.</param>
public sealed record AdminCustomerName(string Name, bool IsListed, DateTimeOffset? ValidUntil, string? Elsewhere, string? Failure);

/// <param name="Source">The certificate's file, or <c>Acme</c>.</param>
/// <param name="Serial">The serial number, in hexadecimal.</param>
/// <param name="KeyType"><c>rsa</c> or <c>ecdsa</c>.</param>
/// <param name="KeyHash">The SHA-256 of the public key in hexadecimal, as in a TLSA record of the kind "3 1 1".</param>
public sealed record AdminCertificate(
    string Source, IReadOnlyList<string> Names, string Issuer, string Serial, DateTimeOffset NotBefore, DateTimeOffset NotAfter, string KeyType, string KeyHash)
{
    /// <summary>The names for which clients get this certificate now.</summary>
    public IReadOnlyList<string> ServedFor { get; init; } = [];

    /// <summary>True if clients that ask for no name, or for an unknown one, get this certificate.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Why clients refuse the certificate; null if no reason is known.</summary>
    public string? Problem { get; init; }
}

/// <param name="Certificate">The latest certificate from the CA; null before the first.</param>
/// <param name="RenewAt">When the next order is due; null before the first certificate.</param>
/// <param name="Problem">What keeps the node from renewing; null if nothing does.</param>
/// <param name="IsRenewing">True until an <see cref="AdminRenewal"/> has succeeded or failed.</param>
/// <param name="RenewalProblem">Why the last <see cref="AdminRenewal"/> failed; null if it did not.</param>
public sealed record AdminAcme(
    IReadOnlyList<string> Names, AdminCertificate? Certificate, DateTimeOffset? RenewAt, string? Problem, bool IsRenewing, string? RenewalProblem);

/// <summary>
/// Asks a node to replace its ACME certificate. The request names the old certificate, so it can be sent twice, or to all nodes, and causes only one order.
/// </summary>
/// <param name="Serial">The serial number of the certificate to replace; null if the node has none yet.</param>
/// <param name="KeyHash">The hash of the key to replace; null if the key may stay. If it is set, an order always makes a new key.</param>
public sealed record AdminRenewal(string? Serial, string? KeyHash);
