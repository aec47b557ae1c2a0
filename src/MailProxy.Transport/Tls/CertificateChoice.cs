namespace MailProxy.Transport.Tls;

/// <summary>
/// Selects certificates by the host name in the ClientHello (SNI) and by the time. Of the certificates that fit a name, the first that is valid now is used,
/// one for each type of key (RSA, ECDSA). A certificate that is not valid is used only if the name has no other.
/// </summary>
public sealed class CertificateChoice
{
    private readonly Dictionary<string, Candidate[]> _byName;
    private readonly Candidate[] _all;
    private readonly Func<string, DateTimeOffset, ServerCertificate?>? _findMore;

    /// <summary>The settings must have at least one certificate.</summary>
    public CertificateChoice(TlsServerSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        if (settings.Certificates.Count == 0)
        {
            throw new ArgumentException("TLS needs at least one certificate.", nameof(settings));
        }

        _findMore = settings.FindMore;
        _all = [.. settings.Certificates.Select(certificate =>
            new Candidate(certificate, ReferenceEquals(certificate, settings.Provided?.Certificate) ? settings.Provided : null))];
        _byName = _all.OrderBy(candidate => candidate.Rank).SelectMany(candidate => candidate.Names, (candidate, name) => (Candidate: candidate, Name: name))
            .GroupBy(entry => entry.Name, entry => entry.Candidate, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(name => name.Key, name => name.ToArray(), StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Returns one or two certificates with different types of key. A library that can use only one takes the first.</summary>
    /// <param name="serverName">Null if the client asks for no name. The client then gets the default, as with an unknown name.</param>
    public IReadOnlyList<X509Certificate2> For(string? serverName, DateTimeOffset now)
    {
        var fitting = serverName is null ? null : Fitting(serverName, now);
        if (serverName is not null && fitting?[0].IsValidAt(now) != true && _findMore?.Invoke(serverName, now) is { } found)
        {
            return [found.Certificate];
        }

        return (fitting ?? Default(now)).ConvertAll(candidate => candidate.Certificate);
    }

    /// <summary>True if a certificate has this name, itself or by a wildcard, whether it is valid or not.</summary>
    public bool Covers(string serverName) => Fitting(serverName, default) is not null;

    // The default is the first certificate, or another one for its names. If none of them is valid, the next certificate takes its place.
    private List<Candidate> Default(DateTimeOffset now)
    {
        foreach (var candidate in _all)
        {
            foreach (var name in candidate.Names)
            {
                if (Fitting(name, now) is { } chosen && chosen[0].IsValidAt(now))
                {
                    return chosen;
                }
            }
        }

        return Fitting(_all[0].Names[0], now)!;
    }

    private List<Candidate>? Fitting(string name, DateTimeOffset now)
    {
        // A wildcard stands for exactly one label, the first (RFC 6125 6.4.3).
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        var exact = _byName.GetValueOrDefault(name, []);
        var wildcards = dot > 0 ? _byName.GetValueOrDefault(string.Concat("*", name.AsSpan(dot)), []) : [];
        var chosen = new List<Candidate>(2);
        Take(exact.Where(candidate => candidate.IsValidAt(now)));

        // Beside a valid certificate for the exact name, a wildcard only stands in for a type of key whose certificate is not valid.
        var isAlone = chosen.Count == 0;
        Take(wildcards.Where(candidate =>
            candidate.IsValidAt(now) && (isAlone || Array.Exists(exact, own => own.KeyType == candidate.KeyType && !own.IsPlaceholder))));
        if (chosen.Count == 0)
        {
            var rest = exact.Length > 0 ? exact : wildcards;
            Take(rest.Where(candidate => candidate.IsPlaceholder == rest[0].IsPlaceholder));
        }

        return chosen.Count == 0 ? null : chosen;

        void Take(IEnumerable<Candidate> candidates)
        {
            foreach (var candidate in candidates.Where(candidate => !chosen.Exists(other => other.KeyType == candidate.KeyType)))
            {
                chosen.Add(candidate);
            }
        }
    }

    // The values are read once, because each handshake needs them.
    private sealed class Candidate(X509Certificate2 certificate, ServerCertificate? provided)
    {
        private readonly DateTime _from = certificate.NotBefore.ToUniversalTime();
        private readonly DateTime _to = certificate.NotAfter.ToUniversalTime();
        private readonly bool _isForServers = CertificateFitness.FindUsageFault(certificate, CertificateUse.Server) is null;

        public X509Certificate2 Certificate => certificate;

        public IReadOnlyList<string> Names { get; } = CertificateNames.DnsNamesOf(certificate);

        public string KeyType { get; } = certificate.GetKeyAlgorithm();

        public bool IsPlaceholder => provided is { IsPlaceholder: true };

        /// <summary>A provided certificate comes before those from files, and a placeholder comes last.</summary>
        public int Rank => provided is null ? 1 : IsPlaceholder ? 2 : 0;

        public bool IsValidAt(DateTimeOffset now) => _isForServers && !IsPlaceholder && _from <= now.UtcDateTime && now.UtcDateTime <= _to;
    }
}
