namespace MailProxy.Store.Access;

/// <summary>Settings that decide who can log in as any user: proxies with a trusted certificate or a token, and the master account.</summary>
public sealed class AccessOptions
{
    /// <summary>
    /// Names of the proxies' client certificates: common names or DNS names. A CA in Tls:ClientAuthorities must have signed the certificates.
    /// </summary>
    public List<string> TrustedClients { get; } = [];

    /// <summary>
    /// Names of other stores' client certificates: common names or DNS names. A CA in Tls:ClientAuthorities must have signed the certificates. These stores can
    /// read the mail of all users, to copy it when a user moves, but cannot change anything.
    /// </summary>
    public List<string> TrustedStores { get; } = [];

    /// <summary>
    /// Names of the operations nodes' client certificates. If there are any, only these may move, erase and export users, and TrustedClients may
    /// ask the move API only for the free space and the names of set-aside files. Empty: TrustedClients may do all that.
    /// </summary>
    [AppliedAtReload]
    public List<string> TrustedOperators { get; set; } = [];

    /// <summary>Account that may log in as any user, by SASL PLAIN with an authorization identity. If empty, there is no such account.</summary>
    public string MasterUser { get; set; } = "";

    /// <summary>File with the password of MasterUser on its first line.</summary>
    public string MasterPasswordFile { get; set; } = "";

    /// <summary>
    /// PEM file with the public keys that verify the proxies' login tokens. While a key is being replaced, the file holds the old and the new key. The store
    /// reads the file again when it changes. If empty, no tokens are accepted.
    /// </summary>
    public string TokenKeysFile { get; set; } = "";

    /// <summary>Issuer that the tokens must name. Give the value that the proxies have in Stores:TokenIssuer.</summary>
    public string TokenIssuer { get; set; } = StoreToken.DefaultIssuer;

    /// <summary>
    /// For tests on one machine only. If true, logins as MasterUser or with a token need no TLS. Programs on this machine then also need no certificate to
    /// deliver mail (LMTP) or to use XCLIENT.
    /// </summary>
    public bool AllowClearText { get; set; }

    /// <summary>Returns a line for each wrong setting: the setting's path, and what to do.</summary>
    public IEnumerable<string> Validate(string path)
    {
        if (TrustedClients.Count == 0 && MasterUser.Length == 0 && TokenKeysFile.Length == 0 && !AllowClearText)
        {
            yield return $"{path}:TrustedClients: nobody could log in; name the proxies' certificates here, or a TokenKeysFile, or a MasterUser.";
        }

        (string, List<string>, string)[] lists =
        [
            (nameof(TrustedClients), TrustedClients, "proxy"), (nameof(TrustedStores), TrustedStores, "store"),
            (nameof(TrustedOperators), TrustedOperators, "node"),
        ];
        foreach (var (setting, names, owner) in lists)
        {
            foreach (var (index, _) in names.Index().Where(entry => string.IsNullOrWhiteSpace(entry.Item)))
            {
                yield return $"{path}:{setting}:{index}: give the common name or DNS name of a {owner}'s certificate.";
            }
        }

        if (MasterUser.Any(char.IsControl))
        {
            yield return $"{path}:MasterUser: the name has control characters.";
        }

        if (MasterUser.Length > 0 && MasterPasswordFile.Length == 0)
        {
            yield return $"{path}:MasterPasswordFile: name the file with the password of '{MasterUser}'.";
        }

        if (MasterUser.Length == 0 && MasterPasswordFile.Length > 0)
        {
            yield return $"{path}:MasterUser: there is a MasterPasswordFile, so name the account it belongs to.";
        }

        if (MasterUser.Length > 0 && MasterPasswordFile.Length > 0 && MasterAccount.FindProblem(MasterPasswordFile) is { } problem)
        {
            yield return $"{path}:MasterPasswordFile: {problem}";
        }

        if (TokenKeysFile.Length > 0 && KeysProblem() is { } keysProblem)
        {
            yield return $"{path}:TokenKeysFile: {keysProblem}";
        }

        if (TokenIssuer.Length == 0 || TokenIssuer.Any(char.IsControl))
        {
            yield return $"{path}:TokenIssuer: give the value of Stores:TokenIssuer of the proxies (default: '{StoreToken.DefaultIssuer}').";
        }
    }

    private string? KeysProblem()
    {
        try
        {
            StoreTokenVerifier.LoadKeys(TokenKeysFile);
            return null;
        }
        catch (CertificateFileException exception)
        {
            return exception.Message;
        }
    }
}
