using MailProxy.Dev;
using MailProxy.Moves.Copying;
using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Clients;
using MailProxy.Store.Sieve;

namespace MailProxy.Configuration;

/// <summary>Takes the settings for operations from a proxy's configuration.</summary>
internal static class ClusterConfiguration
{
    /// <exception cref="OperationException">The configuration has errors.</exception>
    public static ClusterSettings Load(string file, IReadOnlyList<string> overrides)
    {
        try
        {
            return Of(ConfigurationLoader.Load<ProxyConfig>(file, overrides), file);
        }
        catch (InvalidConfigurationException exception)
        {
            throw new OperationException(exception.Message, exception);
        }
    }

    public static ClusterSettings Of(ProxyConfig config, string file)
    {
        var admin = config.Admin;
        var url = admin.IsOn ? new Uri(ProxyAddresses.AdminUrl(admin, new IPEndPoint(IPAddress.Parse(admin.Address), admin.Port), config.Node)) : null;
        return new()
        {
            Consul = admin.ConsulTokenFile.Length == 0 ? config.Consul : config.Consul.WithTokenFile(admin.ConsulTokenFile),
            OwnConsul = config.Consul,
            HasOperatorToken = admin.ConsulTokenFile.Length > 0,
            Routing = config.Routing,
            Directory = config.Directory,
            Homes = config.Homes,
            MasterSeparator = config.Authentication.MasterSeparator,
            Stores = config.Stores,
            UntilStoreGreets = config.Limits.UntilStoreGreets(),
            Watch = config.Watch,
            Own = new ProxyListing(config.Node.Name, null, null, 0, url),
            HttpAdmin = config.Http.Admin,
            LoadAdminAccess = patience => LoadAdminAccess(admin, url, patience),
            HasSetAsideFolder = () => System.IO.Directory.Exists(SetAsideFolderOf(config, file)),
            LoadProxySettings = () => new(
                config.Node.HostName, null, config.Authentication.ClearText, config.Limits, config.Stores, CredentialFiles.Load(config.Stores), null, new()),
            AddStoreAsync = (call, request) => Setup.Registering.AddStoreOperation.RunAsync(call, request, config),
            LoadStoreReach = () => LoadStoreReach(config, file),
        };
    }

    /// <param name="own">The admin API of the configuration's node. Null if it is not called.</param>
    public static AdminClientSettings LoadAdminAccess(AdminOptions admin, Uri? own, TimeSpan patience)
    {
        var token = admin.TokenFile.Length == 0 ? null : AdminTokenFile.Load(admin.TokenFile);
        var authorities = admin.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(admin.Authorities);
        var certificate = admin.OperatorCertificate.Length == 0 ? null : PemFiles.LoadWithKey(admin.OperatorCertificate, admin.OperatorKey);
        var peerName = admin.PeerName.Length == 0 ? null : admin.PeerName;
        if (admin.TrustedOperators.Count == 0)
        {
            return new(token, authorities, certificate, patience) { PeerName = peerName };
        }

        certificate = admin.Certificate is { } ofNode ? PemFiles.LoadWithKey(ofNode, admin.Key ?? ofNode) : certificate;
        return new(token, authorities, certificate, patience) { PeerName = peerName, GetsToken = node => node == own };
    }

    public static string SetAsideFolderOf(ProxyConfig config, string file) =>
        config.Admin.SetAsideFolder.Length > 0 ? config.Admin.SetAsideFolder : Path.Join(StateFiles.SharedFolderOf(config, file), "set-aside");

    public static string AuditFileOf(ProxyConfig config, string file) => config.Admin.AuditFile.Length > 0
        ? config.Admin.AuditFile
        : Path.Join(StateFiles.SharedFolderOf(config, file), $"audit-{Uri.EscapeDataString(config.Node.Name)}.jsonl");

    public static StoreLogins LoginsOf(ProxyConfig config, StoreTlsIdentity tls) => new(
        config.Stores, tls, store => CredentialFiles.MasterAccount(config.Stores, store),
        () => config.Stores.TokenKeyFile is { Length: > 0 } key
            ? new StoreTokenSigner(key, config.Stores.TokenIssuer, NullLogger.Instance, TimeProvider.System) : null,
        config.Limits.StoreLogin, TimeProvider.System);

    private static StoreReach LoadStoreReach(ProxyConfig config, string file)
    {
        var tls = CredentialFiles.Load(config.Stores);
        var logins = LoginsOf(config, tls);
        var secret = config.Admin.DoveadmPasswordFile;
        var copying = new CopyTools(
            DevBanner.IsOwnProgram ? [Environment.ProcessPath!] : [Environment.ProcessPath!, DevBanner.Library], Path.GetFullPath(file),
            logins.OpenReaderAsync);
        var foreign = new ForeignStoreAccess(logins, secret.Length == 0 ? null : ReadSecret, new(ScriptCheck.ProblemOf, ScriptFolders.Rename));
        return new StoreReach(tls.ClientCertificate, tls.Authorities, copying, foreign)
        {
            OwnTrust = tls.Own,
            FixedStores = [.. config.Stores.FixedStores()],
            Deleting = new(SetAsideFolderOf(config, file), config.Admin.NfsCacheTime),
        };

        IReadOnlyList<string> ReadSecret() => PasswordFile.FindProblem(secret) is { } problem
            ? throw new MoveException($"Admin:DoveadmPasswordFile: {problem}.") : SecretFile.CurrentPasswords(secret);
    }
}
