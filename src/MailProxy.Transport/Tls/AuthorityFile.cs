namespace MailProxy.Transport.Tls;

/// <summary>
/// The content of a file with the CAs of clients, and their CRLs. If the file has any CRL, each CA of a client's chain needs a valid one, as in Dovecot and
/// nginx. So a CRL that is damaged, forged or expired lets nobody in. Thread-safe.
/// </summary>
internal sealed class AuthorityFile
{
    private readonly HashSet<string> _keys;
    private readonly List<RevocationList> _lists;
    private readonly int _blocks;

    // The CRLs of each CA. Only CAs of verified chains get here.
    private readonly ConcurrentDictionary<string, List<RevocationList>> _signed = new();

    private AuthorityFile(X509Certificate2Collection certificates, List<RevocationList> lists, int blocks)
    {
        (Certificates, _lists, _blocks) = (certificates, lists, blocks);
        _keys = [.. certificates.Select(KeyOf)];

        // A long list takes long to verify, which must not happen in a handshake.
        foreach (var authority in certificates)
        {
            _ = ListsOf(authority);
        }
    }

    public X509Certificate2Collection Certificates { get; }

    /// <exception cref="CertificateFileException">The file has no certificates that can be read, or has a CRL that it must not have.</exception>
    public static AuthorityFile Load(string path, bool takesCrls)
    {
        if (!takesCrls)
        {
            return new(PemFiles.LoadCertificates(path), [], blocks: 0);
        }

        var text = PemFiles.Read(path);
        return new(PemFiles.CertificatesIn(text, path), ListsIn(text), text.AsSpan().Count(PemFiles.CrlStart));
    }

    /// <summary>Returns why a client is refused, as a phrase of <see cref="CertificateRefusal"/>; null if it is not.</summary>
    /// <param name="chain">The chain that a TLS library has verified, from the client's certificate to the root.</param>
    public string? RefusalOf(IReadOnlyList<X509Certificate2> chain, DateTimeOffset now)
    {
        var peer = chain[0];
        if (!_keys.Contains(KeyOf(chain[^1])))
        {
            return Describe(CertificateFlaw.UnknownAuthority, chain[^1]);
        }

        if (peer.NotAfter.ToUniversalTime() < now.UtcDateTime)
        {
            return Describe(CertificateFlaw.Expired, peer);
        }

        if (_blocks == 0)
        {
            return null;
        }

        // From the root down, because a revoked CA may no longer issue CRLs.
        foreach (var (certificate, issuer) in chain.Zip(chain.Skip(1)).Reverse())
        {
            if (ListsOf(issuer).Exists(list => list.Revokes(certificate)))
            {
                return Describe(CertificateFlaw.Revoked, certificate);
            }

            if (FindGap(issuer, now) is { } gap)
            {
                return Describe(CertificateFlaw.Other, certificate, gap);
            }
        }

        return null;

        string Describe(CertificateFlaw flaw, X509Certificate2 flawed, string words = "") => CertificateRefusal.Of(flaw, peer, flawed, null, words);
    }

    /// <summary>
    /// Returns a sentence without a full stop for each CRL that is missing, unusable or expires soon.
    /// The words do not change from day to day.
    /// </summary>
    public IEnumerable<string> FindProblems(DateTimeOffset now)
    {
        if (_blocks == 0)
        {
            yield break;
        }

        if (_lists.Count < _blocks)
        {
            yield return "a CRL is damaged. Copy it from its CA again";
        }

        if (_lists.Except(Certificates.SelectMany(ListsOf)).Any())
        {
            yield return "none of the file's CAs has signed one of its CRLs. Add the certificate of that CA, or remove the CRL";
        }

        foreach (var authority in Certificates.DistinctBy(KeyOf).Where(authority => IsInUse(authority, now)))
        {
            if (FindGap(authority, now) is { } gap)
            {
                yield return $"{gap}, so all certificates of this CA are refused. Put a new CRL into the file";
            }
            else if (LatestOf(authority) is { } list && CertificateFitness.StageOf(list.ThisUpdate, list.NextUpdate, now) != CertificateStage.Good)
            {
                yield return $"the CRL of {authority.Subject} expires at {CertificateFitness.Text(list.NextUpdate)}, and all certificates of this CA are"
                    + " refused from then on. Put a new CRL into the file";
            }
        }
    }

    // A CA keeps its name and key when its certificate is renewed.
    private static string KeyOf(X509Certificate2 authority) => $"{authority.Subject} {authority.GetPublicKeyString()}";

    private static List<RevocationList> ListsIn(ReadOnlySpan<char> text)
    {
        var lists = new List<RevocationList>();
        while (PemEncoding.TryFind(text, out var block))
        {
            if (text[block.Label] is "X509 CRL" && RevocationList.Read(Convert.FromBase64String(text[block.Base64Data].ToString())) is { } list)
            {
                lists.Add(list);
            }

            text = text[block.Location.End..];
        }

        return lists;
    }

    // A file may also have a client's own self-signed certificate, and CAs that have expired or are revoked.
    private bool IsInUse(X509Certificate2 authority, DateTimeOffset now) =>
        authority.NotAfter.ToUniversalTime() >= now.UtcDateTime
        && !authority.Extensions.Any(extension => extension is X509BasicConstraintsExtension { CertificateAuthority: false })
        && !Certificates.Where(issuer => issuer.Subject == authority.Issuer).SelectMany(ListsOf).Any(list => list.Revokes(authority));

    private List<RevocationList> ListsOf(X509Certificate2 authority) =>
        _signed.GetOrAdd(KeyOf(authority), _ => _lists.FindAll(list => list.IsSignedBy(authority)));

    private RevocationList? LatestOf(X509Certificate2 authority) => ListsOf(authority).Where(list => list.IsComplete).MaxBy(list => list.NextUpdate);

    // Returns why it is unknown which certificates a CA has revoked.
    private string? FindGap(X509Certificate2 authority, DateTimeOffset now) => LatestOf(authority) switch
    {
        null when ListsOf(authority).Count > 0 => $"the CRL of {authority.Subject} is a delta or partial one (it has a critical extension)",
        null => $"the file has CRLs, but none that {authority.Subject} has signed",
        var list when list.NextUpdate < now.UtcDateTime => $"the CRL of {authority.Subject} expired at {CertificateFitness.Text(list.NextUpdate)}",
        _ => null,
    };
}
