namespace MailProxy.Hosting.Reloading;

internal sealed class ProxyReload(ProxyConfig first, ConfigSource<ProxyConfig>? source, ReloadParts parts, TimeProvider time, ILogger logger)
    : NodeReload<ProxyConfig>(first.Node.Name, first, source, time, logger)
{
    private readonly TimeProvider _time = time;
    private readonly ILogger _logger = logger;

    public IEnumerable<string> Refusals => parts.Refusals;

    /// <summary>Returns the part of the configuration that sessions need.</summary>
    /// <exception cref="IOException">A file with a password cannot be read.</exception>
    public static ProxySettings SettingsOf(ProxyConfig config, ProxyCertificates certificates, IStoreTokenSigner? tokens) => new(
        config.Node.HostName, certificates.Server?.Tls, config.Authentication.ClearText, config.Limits, config.Stores, certificates.Stores.Identity,
        CredentialFiles.MasterAccount(config.Stores), config.Relay, tokens)
    {
        Mechanisms = config.Authentication.ToMechanisms(config.Directory.Takes),
        Submission = config.Submission,
        Milter = config.Milter,
        RelayAccess = CredentialFiles.Load(config.Relay),
        CertificateName = config.Authentication.CertificateName,
        ImapCapabilities = config.Authentication.ImapCapabilities,
        MasterSeparator = config.Authentication.MasterSeparator,
    };

    protected override IReadOnlyList<string> ReadFiles()
    {
        parts.Certificates.Reload();
        parts.Tokens?.Reload();
        parts.Access?.Reload();
        return [.. parts.Refusals];
    }

    protected override bool IsLate(string path, ProxyConfig next) => RestartOnly.Has<ProxyConfig>(path, ServesTls(next));

    protected override void Keep(ProxyConfig next) => RestartOnly.Keep(Running, next, ServesTls(next));

    protected override async Task<IReadOnlyList<string>> ApplyAsync(ProxyConfig next, string[] changed)
    {
        var settings = SettingsOf(next, parts.Certificates, parts.Tokens);
        if (IsIn("Tls", changed))
        {
            parts.Certificates.Server?.Use(next.Tls);
        }

        if (IsIn("Stores:Tls", changed))
        {
            parts.Certificates.Stores.Use(next.Stores.Tls);
        }

        if (IsIn("Directory", changed) || changed.Contains($"{nameof(next.Authentication)}:{nameof(next.Authentication.MasterSeparator)}"))
        {
            var directory = UserDirectoryFactory.Create(next.Directory, parts.Loggers, _time, parts.Shared, next.Authentication.MasterSeparator);
            await directory.StartAsync(CancellationToken.None);
            parts.Directory.Switch(directory);
        }

        parts.Proxy.Use(settings);
        if (IsIn("Routing:Stores", changed))
        {
            (parts.Routing as StaticRouting)?.Use(next.Routing);
        }

        if (IsIn("Limits", changed) || IsIn("Listeners", changed))
        {
            OpenFiles.CheckProxy(next, _logger);
        }

        if (parts.Loggers is LeveledLoggerFactory leveled)
        {
            leveled.Level = next.Log.Level;
        }

        var problems = IsIn("Listeners", changed) ? await parts.Listeners.ReplaceAsync(next.Listeners, parts.IsDraining(), CancellationToken.None) : [];
        foreach (var problem in problems)
        {
            _logger.LogError("A listener of the new configuration could not be opened: {Problem}", problem);
        }

        return problems;
    }

    private bool ServesTls(ProxyConfig next) => parts.Certificates.Server is not null && (next.Tls.NamesCertificates || Running.Acme.IsOn);
}

/// <summary>The parts of a proxy whose settings can change while it runs.</summary>
internal sealed record ReloadParts(
    ProxyCertificates Certificates,
    StoreTokenSigner? Tokens,
    AdminAccess? Access,
    IRoutingSource Routing,
    SwitchingDirectory Directory,
    RedisCounts? Shared,
    ProxyNode Proxy,
    NodeListeners Listeners,
    Func<bool> IsDraining,
    ILoggerFactory Loggers)
{
    /// <summary>The reasons why changed certificates or keys are not used. The old ones stay in use.</summary>
    public IEnumerable<string> Refusals =>
        new[] { Certificates.Server?.Refusal, Certificates.Stores.Refusal, Tokens?.Refusal, Access?.Refusal }.OfType<string>();
}
