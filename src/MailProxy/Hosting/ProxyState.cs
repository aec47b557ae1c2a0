using MailProxy.Hosting.Draining;
using MailProxy.Http.Health;
using MailProxy.Nodes.Reloading;

namespace MailProxy.Hosting;

/// <summary>What changes while a proxy runs: its listeners, its drain, its configuration, and whether it is ready.</summary>
internal sealed class ProxyState
{
    private readonly ProxyCore _core;

    public ProxyState(NodeParts parts, ProxyCore core, AdminAccess? access, ConfigSource<ProxyConfig>? source)
    {
        _core = core;
        var used = CertificatesOf(core.Certificates.Server, core.Certificates.Stores.Identity, access);
        Expiry = parts.Add(new CertificateWatch(used, core.Logger, core.Time));
        Listeners = new NodeListeners(core.Transport, core.Proxy, core.Logger, core.Time);
        Drain = new NodeDrain(core.Proxy.Sessions, Listeners, core.Time, core.Logger);
        Reload = new ProxyReload(core, source, access, Listeners, () => IsDraining);
        Checks = CreateChecks(core.Shared);
    }

    public CertificateWatch Expiry { get; }

    public NodeListeners Listeners { get; }

    public NodeDrain Drain { get; }

    public ProxyReload Reload { get; }

    public IReadOnlyList<IReadinessCheck> Checks { get; }

    /// <summary>True once the listeners have been opened.</summary>
    public bool IsBound { get; set; }

    public bool IsStopped { get; set; }

    public string Status => string.Join("; ", Checks
        .Select(check => (check.Unreadiness ?? (check.NeedsCare ? check.Detail : null)) is { } problem ? $"{check.Name}: {problem}" : null)
        .Prepend($"{Listeners.Count} sessions")
        .OfType<string>());

    /// <summary>False for a node that serves no users, such as an operations node.</summary>
    public bool HasListeners => Reload.Running.Listeners.Count > 0 || Reload.Running.Http.Listen is not null;

    public bool IsDraining => IsStopped || Drain.State != DrainState.Serving;

    public bool IsReady => IsBound && (_core.Directory.Unreadiness ?? _core.Routing.Router.Unreadiness ?? OpenFiles.Unreadiness ?? Isolation) is null;

    public bool IsServing => IsReady && !IsDraining;

    private string? Isolation => (_core.Routing as RoutingService)?.Isolation;

    // In the order of the lines of /readyz?verbose.
    private IReadinessCheck[] CreateChecks(RedisCounts? shared) =>
    [
        new ReadinessCheck(CheckNames.Listeners, () => IsBound ? null : "not bound yet"),
        new ReadinessCheck(CheckNames.Drain, () => IsDraining ? "this node is draining" : null),
        new ReadinessCheck(CheckNames.OpenFiles, () => OpenFiles.Unreadiness),
        new ReadinessCheck(CheckNames.Configuration, () => null, ConfigurationNotice, needsCare: true),
        new ReadinessCheck(CheckNames.Certificates, () => null, CertificateNotice, needsCare: true),
        new ReadinessCheck(CheckNames.Directory, () => _core.Directory.Unreadiness, () => _core.Directory.Notice, needsCare: true),
        new ReadinessCheck(CheckNames.Routing, () => _core.Routing.Router.Unreadiness, () => _core.Routing.Detail),
        new ReadinessCheck(CheckNames.Stores, () => Isolation, () => _core.Proxy.Health.Notice),
        new ReadinessCheck(CheckNames.Relays, () => null, () => _core.Proxy.RelayNotice),
        .. shared is null ? Array.Empty<ReadinessCheck>() : [new ReadinessCheck(CheckNames.SharedCounts, () => null, () => shared.Notice)],
        new ReadinessCheck(
            CheckNames.Log, () => null, () => (_core.Loggers as LeveledLoggerFactory)?.Notice ?? _core.AccessLog?.Notice ?? _core.History?.Notice),
    ];

    private static IReadOnlyList<UsedCertificate> CertificatesOf(ServerTlsFiles? tls, StoreTlsIdentity identity, AdminAccess? access) =>
    [
        .. UsedCertificates.OfServer(tls),
        new("Stores:Tls:ClientCertificate", CertificateUse.Client, () => identity.ClientCertificate is { } own ? [own] : []),
        new("Stores:Tls:Authorities", CertificateUse.Authority, () => identity.Authorities ?? []),
        new("Stores:Access:Authorities", CertificateUse.Authority, () => [.. identity.Own.Values.SelectMany(own => own.Authorities ?? [])]),
        new("Admin:Certificate", CertificateUse.Server, () => access?.Server?.Current.Certificates ?? []),
        new("Admin:ClientAuthorities", CertificateUse.Authority, () => access?.Server?.Current.ClientAuthorities ?? []) { Server = access?.Server },
    ];

    private string? ConfigurationNotice()
    {
        string[] all = [.. new[] { Reload.Notice, _core.Blocked.Notice, _core.Certificates.CustomersProblem }.OfType<string>()];
        return all.Length == 0 ? null : string.Join("; ", all);
    }

    private string? CertificateNotice()
    {
        string[] all =
        [
            .. Reload.Refusals.Select(refusal => $"{refusal} The previous file stays in use"),
            .. _core.Certificates.Notices.Append(Expiry.Notice).OfType<string>(),
        ];
        return all.Length == 0 ? null : string.Join("; ", all);
    }
}

internal sealed class ReadinessCheck(string name, Func<string?> unreadiness, Func<string?>? detail = null, bool needsCare = false) : IReadinessCheck
{
    public string Name => name;

    public string? Unreadiness => unreadiness();

    public string? Detail => detail?.Invoke();

    public bool NeedsCare => needsCare;
}
