using MailProxy.Directory.Pipeline.Access;

namespace MailProxy.Proxy;

/// <summary>The checked configuration of a proxy node. Files that the configuration names are already loaded.</summary>
/// <param name="HostName">This node's name in greetings, EHLO and trace headers.</param>
/// <param name="Tls">
/// The TLS settings for clients, or null if no listener offers TLS. Certificates are renewed while the node runs, so the settings are read at each handshake.
/// </param>
/// <param name="Master">The proxy's own account for stores whose login method is <c>master</c>. Null if there is no such account.</param>
/// <param name="Tokens">Signs tokens for stores whose login method is <c>token</c>. Null if no signing key is set.</param>
public sealed record ProxySettings(
    string HostName,
    ServerTls? Tls,
    ClearTextPolicy ClearText,
    LimitOptions Limits,
    StoreLegOptions Stores,
    StoreTlsIdentity StoreTls,
    MasterAccount? Master,
    RelayOptions Relay,
    IStoreTokenSigner? Tokens = null)
{
    /// <summary>The field of a client certificate that contains the user's name, for SASL EXTERNAL.</summary>
    public CertificateNameRule CertificateName { get; init; }

    public SubmissionOptions Submission { get; init; } = new();

    public MilterOptions Milter { get; init; } = new();

    /// <summary>Null blocks nobody.</summary>
    public BlockedNetworks? Blocked { get; init; }

    public WatchOptions Watch { get; init; } = new();

    /// <summary>What the proxy needs to connect to smarthosts: the trusted CAs and its own account. Smarthosts take mail for other domains.</summary>
    public RelayAccess RelayAccess { get; init; } = RelayAccess.None;

    /// <summary>
    /// The separator in a <see cref="MasterName"/>, such as the <c>*</c> in <c>alice@example.org*admin</c>. Empty if such names are not allowed.
    /// </summary>
    public string MasterSeparator { get; init; } = "";

    /// <summary>
    /// The capabilities that IMAP clients are told before login, separated by blanks. Capabilities that depend on the connection, such as STARTTLS, are added
    /// to the list.
    /// </summary>
    public string ImapCapabilities { get; init; } = "ID ENABLE";

    public SaslMechanisms Mechanisms { get; init; } = SaslMechanisms.Passwords;

    /// <summary>The accounts of <c>Stores:Access</c>, by the store's id. Null if there are none.</summary>
    public IReadOnlyDictionary<string, MasterAccount>? OwnMasters { get; init; }

    internal MasterAccount? MasterAt(StoreNode store) => OwnMasters?.GetValueOrDefault(store.Id) ?? Master;
}
