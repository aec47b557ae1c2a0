namespace MailProxy.Proxy.Login.Connect;

/// <summary>The settings of one store that has its own CA, certificate name or account, or whose registration is fixed.</summary>
public sealed class StoreAccessOptions
{
    /// <summary>Id of the store.</summary>
    [Required]
    public string Store { get; set; } = "";

    /// <summary>Addresses of the store's servers, as they are registered. A registration in Consul with another one is ignored. Empty: any.</summary>
    public List<string> Addresses { get; set; } = [];

    /// <summary>How the proxy logs in at this store. A registration in Consul with another method, or with tls=none, is ignored. Not set: any.</summary>
    public StoreLoginMethod? Login { get; set; }

    /// <summary>PEM file with the only CAs that are trusted for this store. Empty: Stores:Tls:Authorities.</summary>
    public string Authorities { get; set; } = "";

    /// <summary>Name for which the store's certificate must be valid. Empty: the store's address.</summary>
    public string CertificateName { get; set; } = "";

    /// <summary>
    /// The proxy's account at this store, in place of Stores:MasterUser. If the store's login is password, only commands
    /// such as moves use it.
    /// </summary>
    public string MasterUser { get; set; } = "";

    /// <summary>File with the password of MasterUser on its first line.</summary>
    public string MasterPasswordFile { get; set; } = "";

    public IEnumerable<string> Validate(string path)
    {
        if (StoreId.Problem(Store) is { } problem)
        {
            yield return $"{path}:{nameof(Store)}: {problem}.";
        }

        foreach (var address in Addresses.Where(address => Uri.CheckHostName(address) == UriHostNameType.Unknown))
        {
            yield return $"{path}:{nameof(Addresses)}: '{address}' is neither a host name nor an IP address.";
        }

        if (Authorities.Length > 0 && PemFiles.FindProblem(Authorities) is { } unreadable)
        {
            yield return $"{path}:{nameof(Authorities)}: {unreadable}";
        }

        if (CertificateName.Length > 0 && Uri.CheckHostName(CertificateName) == UriHostNameType.Unknown)
        {
            yield return $"{path}:{nameof(CertificateName)}: '{CertificateName}' is neither a host name nor an IP address.";
        }

        if (MasterUser.Length > 0 != MasterPasswordFile.Length > 0)
        {
            yield return $"{path}:{nameof(MasterPasswordFile)}: an account needs both {nameof(MasterUser)} and {nameof(MasterPasswordFile)}.";
        }
        else if (MasterPasswordFile.Length > 0 && PasswordFile.FindProblem(MasterPasswordFile) is { } unusable)
        {
            yield return $"{path}:{nameof(MasterPasswordFile)}: {unusable}.";
        }
    }
}
