namespace MailProxy.Transport.Tls.Tickets;

/// <summary>
/// Identifies the certificate and the policy for which a ticket is valid. Listeners may share ticket keys. Without this identifier, a listener could then
/// accept a ticket that was issued under another listener's weaker policy (CVE-2025-23419).
/// </summary>
internal static class TicketPolicy
{
    // This text is part of the identifier, so that tickets of other programs are invalid here. Change the version number whenever the method Of changes what it
    // hashes.
    private const string Rule = "MailProxy 1";

    /// <summary>
    /// Returns 32 octets (SSL_MAX_SID_CTX_LENGTH) that are the same on every node with the same certificate, application protocols and client-CA policy.
    /// </summary>
    public static byte[] Of(X509Certificate2 certificate, TlsServerSettings settings)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Add(hash, Encoding.ASCII.GetBytes(Rule));
        Add(hash, certificate.GetCertHash(HashAlgorithmName.SHA256));
        AddList(hash, settings.ApplicationProtocols.Select(Encoding.ASCII.GetBytes));
        Add(hash, [settings.ClientAuthorities is null ? (byte)0 : settings.RequireClientCertificate ? (byte)2 : (byte)1]);
        // The CAs are sorted, because their order in a file does not matter.
        AddList(hash,
            (settings.ClientAuthorities ?? []).Select(authority => authority.GetCertHash(HashAlgorithmName.SHA256))
                .OrderBy(Convert.ToHexString, StringComparer.Ordinal));
        return hash.GetHashAndReset();
    }

    // The length is hashed before the value, so that "ab" and "c" give another digest than "a" and "bc".
    private static void Add(IncrementalHash hash, byte[] value)
    {
        AddNumber(hash, value.Length);
        hash.AppendData(value);
    }

    private static void AddList(IncrementalHash hash, IEnumerable<byte[]> values)
    {
        var all = values.ToList();
        AddNumber(hash, all.Count);
        all.ForEach(value => Add(hash, value));
    }

    private static void AddNumber(IncrementalHash hash, int number)
    {
        Span<byte> octets = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(octets, number);
        hash.AppendData(octets);
    }
}
