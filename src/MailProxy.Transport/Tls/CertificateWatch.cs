namespace MailProxy.Transport.Tls;

/// <summary>
/// Warns 30, 7 and 1 days before a certificate expires, and when it has expired. There is no warning while more than a quarter of the certificate's lifetime is
/// left. This class checks the certificates that are in use. It ignores their files, which may already hold newer certificates.
/// </summary>
public sealed class CertificateWatch : IDisposable
{
    /// <summary>The time between two checks. Warnings come days before expiry, so a delay of some minutes does not matter.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly IReadOnlyList<UsedCertificate> _used;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();

    // The last warning about each certificate, by the certificate's thumbprint. A renewed certificate has another thumbprint, and so gets its own warnings.
    private Dictionary<string, CertificateStage> _told = [];
    private List<string> _toldOfCrls = [];

    /// <summary>Checks the certificates immediately, and then regularly.</summary>
    public CertificateWatch(IReadOnlyList<UsedCertificate> used, ILogger logger, TimeProvider time)
    {
        (_used, _logger, _time) = (used, logger, time);
        Check();
        _timer = time.CreateTimer(static self => ((CertificateWatch)self!).Check(), this, Interval, Interval);
    }

    /// <summary>A sentence that names the certificates and CRLs that expire soon or have expired, without a full stop; null if there are none.</summary>
    public string? Notice
    {
        get
        {
            var now = _time.GetUtcNow();
            var ends = Find(now).Where(found => found.Stage != CertificateStage.Good)
                .Select(found => $"{NameOf(found.Setting, found.Certificate)} {CertificateFitness.DescribeEnd(found.Certificate, now)}")
                .Concat(FindCrlProblems(now)).ToList();
            return ends.Count == 0 ? null : string.Join("; ", ends);
        }
    }

    /// <summary>The time until each certificate expires. The time is negative for an expired certificate.</summary>
    public IReadOnlyList<(string Name, TimeSpan Time)> Remaining => Measure(one => one.NotAfter.ToUniversalTime() - _time.GetUtcNow().UtcDateTime);

    /// <summary>The time from the first to the last moment of each certificate.</summary>
    public IReadOnlyList<(string Name, TimeSpan Time)> Lifetimes => Measure(one => one.NotAfter - one.NotBefore);

    public void Dispose() => _timer.Dispose();

    private List<(string Name, TimeSpan Time)> Measure(Func<X509Certificate2, TimeSpan> measure) =>
    [
        .. Find(_time.GetUtcNow()).DistinctBy(found => found.Certificate.Thumbprint)
            .Select(found => (NameOf(found.Setting, found.Certificate), measure(found.Certificate))),
    ];

    private void Check()
    {
        lock (_gate)
        {
            var now = _time.GetUtcNow();
            var stages = new Dictionary<string, CertificateStage>(StringComparer.Ordinal);
            foreach (var (setting, certificate, stage) in Find(now))
            {
                if (stages.TryAdd(certificate.Thumbprint, stage) && stage > _told.GetValueOrDefault(certificate.Thumbprint))
                {
                    TlsLog.Ends(
                        _logger, stage == CertificateStage.Over ? LogLevel.Error : LogLevel.Warning, NameOf(setting, certificate),
                        CertificateFitness.DescribeEnd(certificate, now));
                }
            }

            _told = stages;
            var problems = FindCrlProblems(now).ToList();
            foreach (var problem in problems.Except(_toldOfCrls))
            {
                TlsLog.CrlProblem(_logger, problem);
            }

            _toldOfCrls = problems;
        }
    }

    private IEnumerable<string> FindCrlProblems(DateTimeOffset now) =>
        _used.SelectMany(used => (used.Server?.Current.ClientTrust?.FindProblems(now) ?? []).Select(problem => $"{used.Setting}: {problem}"));

    private static string NameOf(string setting, X509Certificate2 certificate) => $"{setting} ({CertificateNames.DnsNamesOf(certificate)[0]})";

    private IEnumerable<(string Setting, X509Certificate2 Certificate, CertificateStage Stage)> Find(DateTimeOffset now)
    {
        foreach (var used in _used)
        {
            var all = used.Current().ToList();

            // A bundle of CAs usually includes expired ones. There is no warning as long as one CA in the bundle is good.
            if (used.Use == CertificateUse.Authority && all.Exists(certificate => CertificateFitness.StageOf(certificate, now) == CertificateStage.Good))
            {
                continue;
            }

            foreach (var certificate in all)
            {
                yield return (used.Setting, certificate, CertificateFitness.StageOf(certificate, now));
            }
        }
    }
}

/// <summary>Certificates in use, and the setting that names their files.</summary>
/// <param name="Setting">The setting's path, for example <c>Tls:Certificate</c>.</param>
/// <param name="Current">Returns the certificates that are in use at the time of the call.</param>
public sealed record UsedCertificate(string Setting, CertificateUse Use, Func<IEnumerable<X509Certificate2>> Current)
{
    /// <summary>The listener whose CRLs are in the same file; null for other files.</summary>
    public ServerTls? Server { get; init; }
}
