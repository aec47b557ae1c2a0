namespace MailProxy.Transport.Tls;

/// <summary>
/// A <see cref="ServerTls"/> that reads its files again when they change: certificates, keys, CAs and ticket keys. If one file is invalid, all previous
/// settings stay in use, but new CRLs apply. An expired certificate is accepted when the process starts. A reload never replaces a valid certificate by an
/// expired one.
/// </summary>
public sealed class ServerTlsFiles : IDisposable
{
    // It is enough to notice a change within 30 s, because certificates are renewed weeks before they expire.
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // The maximum number of certificates that one log line names. A folder may have thousands of certificates, too many to list.
    private const int NamesTold = 20;

    private readonly Lock _gate = new();
    private volatile TlsOptions _options;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly TicketKeys _tickets;
    private readonly ClientTrust _clients;
    private readonly FileFollower _follower;
    private readonly ITimer _expiry;
    private readonly CertificateFolder _folder = new();
    private ServerCertificate? _provided;
    private bool _isDisposed;
    private volatile string? _refusal;

    /// <summary>Reads the files, and from then on checks them for changes. Throws <see cref="CertificateFileException"/> if a file is invalid.</summary>
    public ServerTlsFiles(TlsOptions options, ILogger logger, TimeProvider time)
        : this(options, null, logger, time)
    {
    }

    /// <param name="provided">
    /// A certificate that does not come from a file, such as one from ACME; null for none. It is the default certificate, unless the setting <c>Certificate</c>
    /// names a file. For its own host names, it comes before the certificates from files.
    /// </param>
    public ServerTlsFiles(TlsOptions options, ServerCertificate? provided, ILogger logger, TimeProvider time)
    {
        (_options, _provided, _logger, _time) = (options, provided, logger, time);

        // The follower begins before the files are loaded. If a file changes while it is loaded, the follower then notices the change.
        _follower = new FileFollower(() => _options.Files, Interval, () => Read(isNew: true), time);
        try
        {
            var authorities = options.LoadAuthorities();
            _clients = new ClientTrust(authorities, logger);
            var settings = SettingsOf(options.LoadNamed(), authorities);
            _tickets = options.TicketKeys is null ? TicketKeys.Generate(time) : TicketKeys.Load(options.TicketKeys, time);
            Tls = new ServerTls(settings with { TicketKeys = _tickets }, time);
        }
        catch
        {
            _follower.Dispose();
            throw;
        }

        _refusal = FolderRefusal();
        _expiry = time.CreateTimer(static self => ((ServerTlsFiles)self!).EndExpiredClients(), this, Interval, Interval);
    }

    public ServerTls Tls { get; }

    /// <summary>The OCSP responses for all certificates. Handshakes use them only if the setting <c>OcspStapling</c> is on.</summary>
    public OcspStaples Staples { get; } = new();

    /// <summary>A sentence that says why the current files are not used; null if they are used.</summary>
    public string? Refusal => _refusal;

    /// <summary>Reads the files immediately, even if they have not changed. Invalid files are logged, and the previous settings stay.</summary>
    public void Reload() => Read(isNew: _follower.Acknowledge());

    /// <summary>
    /// Switches to the files that the new options name. If one of the new files is invalid, throws <see cref="CertificateFileException"/>, and the previous
    /// files stay in use.
    /// </summary>
    public void Use(TlsOptions next)
    {
        lock (_gate)
        {
            var before = _options;
            try
            {
                _options = next;
                _follower.Acknowledge();
                var authorities = next.LoadAuthorities();
                Apply(authorities, isNew: true);
                _clients.Use(authorities, _time.GetUtcNow());
                _follower.ReportAgainAt(_folder.UsableFrom);
            }
            catch
            {
                _options = before;
                throw;
            }
        }
    }

    /// <summary>Replaces the certificate that was passed to the constructor. This works even while one of the files is invalid.</summary>
    public void Provide(ServerCertificate next)
    {
        lock (_gate)
        {
            var (current, old) = (Tls.Current, _provided?.Certificate ?? throw new InvalidOperationException("The constructor must get the first one."));
            _provided = next;
            Tls.Replace(current with
            {
                Certificates = [.. current.Certificates.Select(certificate => ReferenceEquals(certificate, old) ? next.Certificate : certificate)],
                Chains = new Dictionary<string, X509Certificate2Collection?>(current.Chains) { [next.Certificate.Thumbprint] = next.Intermediates },
                Origins = new Dictionary<string, string>(current.Origins) { [next.Certificate.Thumbprint] = next.Origin },
                Provided = next,
            });
        }
    }

    /// <summary>Sets <see cref="TlsServerSettings.FindMore"/>, also for later settings.</summary>
    public void AlsoServe(Func<string, DateTimeOffset, ServerCertificate?> findMore)
    {
        lock (_gate)
        {
            Tls.Replace(Tls.Current with { FindMore = findMore });
        }
    }

    /// <summary>Stops checking and clears the ticket keys.</summary>
    public void Dispose()
    {
        _follower.Dispose();
        _expiry.Dispose();
        lock (_gate)
        {
            _isDisposed = true;
            _tickets.Dispose();
        }
    }

    // CRLs and clients' certificates expire while no file changes.
    private void EndExpiredClients()
    {
        lock (_gate)
        {
            _clients.EndRefused(_time.GetUtcNow());
        }
    }

    private void Read(bool isNew)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            var refusal = TlsReload.Try(() => Follow(isNew), null, _logger, out var usableFrom);
            _refusal = refusal ?? _refusal;

            // A certificate that was refused as not yet valid is read again when its time has come.
            _follower.ReportAgainAt(refusal is null ? _folder.UsableFrom : usableFrom);
        }
    }

    private void Follow(bool isNew)
    {
        // Before the other files, so that a mistake in them cannot hold up a revocation.
        var authorities = _options.LoadAuthorities();
        _clients.Use(authorities, _time.GetUtcNow());
        Apply(authorities, isNew);
    }

    private void Apply(AuthorityFile? authorities, bool isNew)
    {
        var named = _options.LoadNamed();
        RequireNoWorse(named);
        var settings = SettingsOf(named, authorities);
        if (_options.TicketKeys is not null)
        {
            _tickets.Reload(_options.TicketKeys);
        }
        else
        {
            _tickets.Randomize();
        }

        Tls.Replace(settings with { TicketKeys = _tickets, FindMore = Tls.Current.FindMore });
        _refusal = FolderRefusal();
        if (isNew)
        {
            var names = settings.Certificates.SelectMany(CertificateNames.DnsNamesOf).Distinct().ToList();
            TlsLog.Reloaded(
                _logger, string.Join(", ", names.Take(NamesTold)) + (names.Count > NamesTold ? $" and {names.Count - NamesTold} more" : ""),
                new CertificateChoice(settings).For(null, _time.GetUtcNow())[0].NotAfter.ToUniversalTime());
            foreach (var (certificate, _, file) in named.Where(taken => taken.Certificate.NotAfter.ToUniversalTime() < _time.GetUtcNow().UtcDateTime))
            {
                TlsLog.Expired(_logger, file, certificate.NotAfter.ToUniversalTime());
            }
        }
    }

    private TlsServerSettings SettingsOf(IReadOnlyList<ServerCertificate> named, AuthorityFile? authorities)
    {
        List<ServerCertificate> all = [.. named, .. _folder.Load(_options.Folder, _time.GetUtcNow())];
        if (_provided is not null)
        {
            all.Insert(_options.Certificate is null ? 0 : named.Count, _provided);
        }

        return _options.SettingsOf(all, [], authorities, _clients) with { Staples = _options.OcspStapling ? Staples : null, Provided = _provided };
    }

    private string? FolderRefusal()
    {
        foreach (var problem in _folder.Problems)
        {
            TlsLog.Skipped(_logger, problem);
        }

        return _folder.Problems.Count == 0 ? null : string.Join(" ", _folder.Problems.Take(NamesTold));
    }

    // Throws if the new certificates would break a host name. A faulty certificate is accepted if it is loaded already, if all its names have only faulty
    // certificates, or if it waits for its first day beside valid ones.
    private void RequireNoWorse(IReadOnlyList<ServerCertificate> next)
    {
        var (now, present) = (_time.GetUtcNow(), Tls.Current.Certificates);
        var bad = NamesOf(present, areValid: false);
        bad.ExceptWith(NamesOf(present.Where(certificate => _provided is not { IsPlaceholder: true } || certificate != _provided.Certificate), areValid: true));
        var good = NamesOf(next.Select(one => one.Certificate), areValid: true);
        foreach (var one in next.Where(one => !Tls.Current.Origins.ContainsKey(one.Certificate.Thumbprint)))
        {
            var names = CertificateNames.DnsNamesOf(one.Certificate);
            if (one.RefusalAt(now) is { } refusal && !bad.IsSupersetOf(names) && !(refusal.UsableFrom is not null && good.IsSupersetOf(names)))
            {
                throw refusal;
            }
        }

        HashSet<string> NamesOf(IEnumerable<X509Certificate2> certificates, bool areValid) =>
            certificates.Where(certificate => CertificateFitness.FindFault(certificate, CertificateUse.Server, now) is null == areValid)
                .SelectMany(CertificateNames.DnsNamesOf).ToHashSet(StringComparer.OrdinalIgnoreCase);
    }
}
