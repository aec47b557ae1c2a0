using MailProxy.Nodes.Reloading;

namespace MailProxy.Hosting.Reloading;

internal sealed class ProxyReload(
    ProxyCore parts, ConfigSource<ProxyConfig>? source, AdminAccess? access, NodeListeners listeners, Func<bool> isDraining)
    : NodeReload<ProxyConfig>(parts.Config.Node.Name, parts.Config, source, parts.Time, parts.Logger)
{
    private string _directoryTrust = DirectoryTrust.DigestOf(parts.Config.Directory);

    /// <summary>The reasons why changed certificates or keys are not used. The old ones stay in use.</summary>
    public IEnumerable<string> Refusals =>
        new[] { parts.Certificates.Server?.Refusal, parts.Certificates.Stores.Refusal, parts.Tokens?.Refusal, access?.Refusal }.OfType<string>();

    /// <summary>Returns the part of the configuration that sessions need.</summary>
    /// <exception cref="IOException">A file with a password cannot be read.</exception>
    public static ProxySettings SettingsOf(ProxyConfig config, ProxyCertificates certificates, IStoreTokenSigner? tokens) => new(
        config.Node.HostName, certificates.Server?.Tls, config.Authentication.ClearText, config.Limits, config.Stores, certificates.Stores.Identity,
        CredentialFiles.MasterAccount(config.Stores), config.Relay, tokens)
    {
        Mechanisms = config.Authentication.ToMechanisms(config.Directory.Takes),
        OwnMasters = CredentialFiles.OwnMasters(config.Stores),
        Submission = config.Submission,
        Milter = config.Milter,
        Watch = config.Watch,
        RelayAccess = CredentialFiles.Load(config.Relay),
        CertificateName = config.Authentication.CertificateName,
        ImapCapabilities = config.Authentication.ImapCapabilities,
        MasterSeparator = config.Authentication.MasterSeparator,
    };

    public static ProxySettings SettingsOf(ProxyConfig config, ProxyCore core) =>
        SettingsOf(config, core.Certificates, core.Tokens) with { Blocked = core.Blocked };

    protected override IReadOnlyList<string> ReadFiles()
    {
        parts.Blocked.Use(Running.Limits.BlockedNetworksFile);
        parts.Certificates.Reload();
        parts.Tokens?.Reload();
        access?.Reload();
        return [.. Refusals];
    }

    protected override IEnumerable<string> PasswordFilesOf(ProxyConfig config) =>
    [
        string.IsNullOrEmpty(config.Stores.MasterUser) ? "" : config.Stores.MasterPasswordFile ?? "",
        .. config.Stores.Access.Select(store => store.MasterPasswordFile),
        config.Relay.PasswordFile, config.Shared.PasswordFile, config.Admin.DoveadmPasswordFile, config.Homes.PasswordFile,
        .. ProvidersOf(config).SelectMany(one => new[] { one.Ldap.BindPasswordFile, one.Sql.PasswordFile, one.OAuth.Introspection.ClientSecretFile }),
    ];

    protected override IEnumerable<string> TrustFilesOf(ProxyConfig config) =>
        [config.Relay.Authorities, .. DirectoryTrust.AllFilesOf(config.Directory), .. KeyFilesOf(config)];

    protected override async Task<IReadOnlyList<string>> UseSecretsAsync()
    {
        parts.Proxy.Use(SettingsOf(Running, parts));
        var trust = DirectoryTrust.DigestOf(Running.Directory);
        if (trust == _directoryTrust)
        {
            return [.. KeyFilesOf(Running).Select(file => KeyFile.Read(file).Problem).OfType<string>()];
        }

        string[] errors = [.. Running.Validate()];
        if (errors.Length == 0)
        {
            await SwitchDirectoryAsync(Running, trust);
        }

        return errors;
    }

    protected override bool IsLate(string path, ProxyConfig next) => RestartOnly.Has<ProxyConfig>(path, ServesTls(next));

    protected override void Keep(ProxyConfig next) => RestartOnly.Keep(Running, next, ServesTls(next));

    protected override async Task<IReadOnlyList<string>> ApplyAsync(ProxyConfig next, string[] changed)
    {
        var settings = SettingsOf(next, parts);
        access?.Use(next.Admin);
        if (IsIn("Tls", changed))
        {
            parts.Certificates.Server?.Use(next.Tls);
        }

        if (IsIn("Stores:Tls", changed) || IsIn("Stores:Access", changed))
        {
            parts.Certificates.Stores.Use(next.Stores);
        }

        var directoryTrust = DirectoryTrust.DigestOf(next.Directory);
        if (IsIn("Directory", changed) || directoryTrust != _directoryTrust
            || changed.Contains($"{nameof(next.Authentication)}:{nameof(next.Authentication.MasterSeparator)}"))
        {
            await SwitchDirectoryAsync(next, directoryTrust);
        }

        parts.Proxy.Use(settings);
        if (IsIn("Limits:BlockedNetworksFile", changed))
        {
            parts.Blocked.Use(next.Limits.BlockedNetworksFile);
        }

        if (IsIn("Stores:Access", changed))
        {
            (parts.Routing as RoutingService)?.Fix(next.Stores.FixedStores());
        }

        if (IsIn("Routing:Stores", changed) || IsIn("Routing:DefaultStore", changed))
        {
            (parts.Routing as StaticRouting)?.Use(next.Routing);
        }

        if (IsIn("Limits", changed) || IsIn("Listeners", changed))
        {
            OpenFiles.CheckProxy(next.MostSessions, parts.Logger);
        }

        if (parts.Loggers is LeveledLoggerFactory leveled)
        {
            leveled.Level = next.Log.Level;
        }

        var problems = IsIn("Listeners", changed) ? await listeners.ReplaceAsync(next.Listeners, isDraining(), CancellationToken.None) : [];
        foreach (var problem in problems)
        {
            parts.Logger.LogError("A listener of the new configuration could not be opened: {Problem}", problem);
        }

        return problems;
    }

    // Those who use these keys read them again by themselves. They are listed so that a broken one shows in the node's state.
    private static IEnumerable<string> KeyFilesOf(ProxyConfig config) =>
        new[] { config.Http.SignIn.KeyFile, config.AccessLog.NameKeyFile }.Where(file => file.Length > 0);

    private static IEnumerable<ProviderOptions> ProvidersOf(ProxyConfig config) => [config.Directory, .. config.Directory.Chain];

    private async Task SwitchDirectoryAsync(ProxyConfig config, string trust)
    {
        var directory = parts.CreateDirectory(config);
        await directory.StartAsync(CancellationToken.None);
        parts.Directory.Switch(directory);
        _directoryTrust = trust;
    }

    private bool ServesTls(ProxyConfig next) => parts.Certificates.Server is not null && (next.Tls.NamesCertificates || Running.Acme.IsOn);
}
