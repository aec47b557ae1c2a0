namespace MailProxy.Setup;

/// <summary>What an operator has told <c>mailproxy init</c>.</summary>
/// <param name="HostName">The name to which mail programs connect.</param>
/// <param name="Users"><c>store</c>, <c>file</c>, or the URL of an auth_http service.</param>
/// <param name="Certificate"><c>self-signed</c>, <c>acme</c>, or the path of a PEM file.</param>
internal sealed record InitAnswers(string HostName, StoreKind Store, string StoreAddress, string Users, string Certificate)
{
    public const string StoresUsers = "store";
    public const string UsersFile = "file";
    public const string SelfSigned = "self-signed";
    public const string Acme = "acme";

    /// <summary>The file with the private key for <see cref="Certificate"/>; null if the certificate's file contains the key.</summary>
    public string? Key { get; init; }

    /// <summary>True if the operator has said that the auth_http service checks each password.</summary>
    public bool ChecksPasswords { get; init; }

    /// <summary>The address of the proxy's listeners; null for all IPv4 addresses.</summary>
    public string? ListenAddress { get; init; }

    /// <summary>The file with the CA of the store's certificate; null if the operator named none.</summary>
    public string? StoreAuthorities { get; init; }

    /// <summary>True to trust the store's self-signed certificate without asking.</summary>
    public bool TrustsStore { get; init; }

    /// <summary>The URL of the ACME server's directory; null unless <see cref="Certificate"/> is <see cref="Acme"/>.</summary>
    public string? AcmeServer { get; init; }

    public bool IsStoreLocal => StoreAddress == "localhost" || (IPAddress.TryParse(StoreAddress, out var address) && IPAddress.IsLoopback(address));
}

internal enum StoreKind
{
    Dovecot,
    Cyrus,
    Reference,
}
