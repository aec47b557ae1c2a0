namespace MailProxy.Hosting;

/// <summary>Reads the certificates and passwords that a proxy needs to connect to other servers.</summary>
internal static class CredentialFiles
{
    /// <exception cref="CertificateFileException">A certificate cannot be used.</exception>
    public static StoreTlsIdentity Load(StoresOptions stores) => new(
        stores.Tls.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(stores.Tls.Authorities),
        stores.Tls.ClientCertificate.Length == 0 ? null : PemFiles.LoadWithKey(stores.Tls.ClientCertificate, stores.Tls.ClientKey),
        stores.Access.Where(one => one.Authorities.Length + one.CertificateName.Length > 0).ToDictionary(one => one.Store, TrustOf));

    /// <summary>Reads the trusted CAs and the account for a proxy's connections to relays.</summary>
    /// <exception cref="CertificateFileException">The CA certificates cannot be read.</exception>
    /// <exception cref="IOException">The password cannot be read.</exception>
    public static RelayAccess Load(RelayOptions options) => options is { Authorities.Length: 0, User.Length: 0 } ? RelayAccess.None : new RelayAccess(
        new StoreTlsIdentity(options.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(options.Authorities), null),
        options.User.Length == 0 ? null : Account(options.User, options.PasswordFile));

    /// <summary>Reads the master account by which the proxy logs in at stores. Returns null if no master account is configured.</summary>
    /// <exception cref="IOException">The password cannot be read.</exception>
    public static MasterAccount? MasterAccount(StoreLegOptions options) =>
        string.IsNullOrEmpty(options.MasterUser) ? null : Account(options.MasterUser, options.MasterPasswordFile!);

    /// <summary>Reads the account that the proxy has at one store: the store's own, or else the common one.</summary>
    /// <exception cref="IOException">The password cannot be read.</exception>
    public static MasterAccount? MasterAccount(StoreLegOptions options, string store) =>
        options.Access.Find(one => one.Store == store && one.MasterUser.Length > 0) is { } own
            ? Account(own.MasterUser, own.MasterPasswordFile) : MasterAccount(options);

    /// <summary>Reads the accounts of single stores. Returns null if there are none.</summary>
    /// <exception cref="IOException">A password cannot be read.</exception>
    public static Dictionary<string, MasterAccount>? OwnMasters(StoreLegOptions options)
    {
        var accounts = options.Access.Where(one => one.MasterUser.Length > 0)
            .ToDictionary(one => one.Store, one => Account(one.MasterUser, one.MasterPasswordFile));
        return accounts.Count == 0 ? null : accounts;
    }

    private static StoreTrust TrustOf(StoreAccessOptions store) => new(
        store.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(store.Authorities),
        store.CertificateName.Length == 0 ? null : store.CertificateName);

    private static MasterAccount Account(string user, string passwordFile)
    {
        var passwords = SecretFile.CurrentPasswords(passwordFile).Distinct().Select(password => new Secret(Encoding.UTF8.GetBytes(password))).ToList();
        return new(user, passwords[0], passwords.ElementAtOrDefault(1));
    }
}
