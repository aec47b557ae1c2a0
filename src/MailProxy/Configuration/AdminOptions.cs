namespace MailProxy.Configuration;

/// <summary>
/// The section <c>Admin</c> of a proxy's configuration: the proxy's admin API, and how operators' commands reach the admin APIs of all proxies.
/// </summary>
public sealed class AdminOptions
{
    /// <summary>IP address to listen on. Any address except 127.0.0.1 and ::1 needs Certificate.</summary>
    public string Address { get; set; } = "127.0.0.1";

    /// <summary>TCP port. 0: any free port. -1: no admin API, and operators' commands do not reach this node.</summary>
    [Range(-1, 65535)]
    public int Port { get; set; } = -1;

    /// <summary>
    /// URL by which operators' commands reach this node, e.g. https://proxy-1.internal:8443. If empty, the URL is made of Address (or Node:Address) and Port.
    /// </summary>
    public string Url { get; set; } = "";

    /// <summary>
    /// File with the token that operators' commands must send: one line of 16 to 512 characters (openssl rand -base64 24). The commands read the same file.
    /// A token on a second line is accepted too. Empty: no token.
    /// </summary>
    public string TokenFile { get; set; } = "";

    /// <summary>File with a second token, which gives read-only access. Empty: none.</summary>
    public string ReadTokenFile { get; set; } = "";

    /// <summary>
    /// File with the names, rights and hashed tokens of single operators, which 'mailproxy operators add' writes. It need not exist yet. Empty: none.
    /// </summary>
    public string OperatorsFile { get; set; } = "";

    /// <summary>File in which this node keeps its audit. Empty: audit-NODE.jsonl beside the usual place of SetAsideFolder.</summary>
    public string AuditFile { get; set; } = "";

    /// <summary>
    /// File with an operator's Consul token. Operators' commands use it, also when this node runs them for the admin API or the console. Set it only on a node
    /// without public listeners. Empty: they use the node's own token.
    /// </summary>
    public string ConsulTokenFile { get; set; } = "";

    /// <summary>
    /// File with the doveadm_password of the Dovecots, for moves. It opens all mail. Set it only for commands, and on a node without public listeners.
    /// </summary>
    public string DoveadmPasswordFile { get; set; } = "";

    /// <summary>
    /// Folder in which moves and purges set mail aside before they delete it at a store that is no reference store. It may have the last copy of a message,
    /// so in a container it must be on a volume that lasts. Empty: set-aside beside Routing:LastGood:File. Without that file: /var/lib/mailproxy/set-aside
    /// for a configuration below /etc, and otherwise set-aside beside the configuration.
    /// </summary>
    public string SetAsideFolder { get; set; } = "";

    /// <summary>
    /// Age at which this node deletes set-aside files, on its machine and at all reference stores, such as 30.00:00:00. Doubtful files stay. It needs
    /// an admin API. 0: files stay until 'mailproxy set-aside delete'.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "36600.00:00:00")]
    public TimeSpan SetAsideKeep { get; set; }

    /// <summary>
    /// How long it may take until one store sees what another has written to the same disk, as with NFS. A move waits so long if it must rule out that two
    /// stores share their files.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "01:00:00")]
    public TimeSpan NfsCacheTime { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>
    /// How often this node runs 'mailproxy locate --all', without pins. It also does so when Consul was rolled back. Set it on one node with an
    /// admin API and an operator's rights. 0: never.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "366.00:00:00")]
    public TimeSpan LocateEvery { get; set; }

    /// <summary>The most users per second that such a search looks at.</summary>
    [Range(1, 1_000_000)]
    public int LocateRate { get; set; } = 50;

    /// <summary>PEM file with the certificate for the host in Url, and the intermediate certificates. Not set: no TLS.</summary>
    public string? Certificate { get; set; }

    /// <summary>PEM file with the private key of Certificate. Not set: the key is in the file of Certificate.</summary>
    public string? Key { get; set; }

    /// <summary>
    /// PEM file with the CAs that sign operators' certificates, and optionally their CRLs. Use a CA that signs nothing else, because everybody with a
    /// certificate from this CA is an operator. Not set: operators need no certificate.
    /// </summary>
    public string? ClientAuthorities { get; set; }

    /// <summary>PEM file with the CAs that sign the nodes' certificates. Operators' commands need it for https.</summary>
    public string Authorities { get; set; } = "";

    /// <summary>
    /// DNS name that the Certificate of every node has, for nodes whose addresses change. Nodes and commands then verify this name, not the host in Url.
    /// Empty: each certificate names its node's host.
    /// </summary>
    public string PeerName { get; set; } = "";

    /// <summary>
    /// DNS names in the Certificate of the operations nodes. If there are any, nodes call each other with their Certificate, and send the token
    /// only to themselves. These names may change things here, and other certificates from Authorities may only look. Empty: all nodes share the token.
    /// </summary>
    [AppliedAtReload]
    public List<string> TrustedOperators { get; set; } = [];

    /// <summary>PEM file with the certificate that operators' commands show to the nodes. Empty: none.</summary>
    public string OperatorCertificate { get; set; } = "";

    /// <summary>PEM file with the private key of OperatorCertificate.</summary>
    public string OperatorKey { get; set; } = "";

    internal bool IsOn => Port >= 0;

    /// <summary>The configuration file for the commands that the node runs for clients of the admin API; null to use the node's own file.</summary>
    internal string? CommandFile { get; set; }

    /// <summary>True if programs on this machine may use the API below <c>/api/</c> without a token. Only the development cluster sets this.</summary>
    internal bool IsOpen { get; set; }

    /// <summary>TLS settings of the admin API; null if it has no certificate.</summary>
    internal TlsOptions? ToTls() => Certificate is null
        ? null
        : new TlsOptions
        {
            Certificate = Certificate,
            Key = Key,
            ClientAuthorities = ClientAuthorities,
            RequireClientCertificate = ClientAuthorities is not null
        };

    public IEnumerable<string> Validate(string path)
    {
        var errors = SettingRanges.Validate(this, path).ToList();
        var isAddress = IPAddress.TryParse(Address, out var address);
        Check(isAddress, $"{path}:Address: '{Address}' is not an IP address; use 127.0.0.1, or an internal address together with a certificate.");
        Check(
            Url.Length == 0 || (Uri.TryCreate(Url, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"),
            $"{path}:Url: '{Url}' is not a URL like https://proxy-1.internal:8443.");
        Check(
            PeerName.Length == 0 || Uri.CheckHostName(PeerName) == UriHostNameType.Dns,
            $"{path}:PeerName: '{PeerName}' is not a DNS name like nodes.mailproxy.internal.");
        if (IsOn)
        {
            Check(
                TokenFile.Length > 0 || ClientAuthorities is not null,
                $"{path}:TokenFile: name a file with a token, or {path}:ClientAuthorities with the CA of operators' certificates: otherwise every client that can connect to this API could end all sessions.");
            Check(
                Certificate is not null || !isAddress || IPAddress.IsLoopback(address!),
                $"{path}:Certificate: {Address} is not loopback, so the admin API needs a certificate: the token must not travel in clear.");
        }

        Check(
            ReadTokenFile.Length == 0 || TokenFile.Length > 0,
            $"{path}:TokenFile: name a file with a token. Without it, a client with the token in ReadTokenFile could change everything.");
        Check(
            OperatorsFile.Length == 0 || TokenFile.Length > 0,
            $"{path}:TokenFile: name a file with a token. Without it, a client needs none of the tokens in OperatorsFile.");
        Check(LocateEvery == TimeSpan.Zero || IsOn, $"{path}:LocateEvery: only a node with an admin API searches. Set {path}:Port.");
        Check(SetAsideKeep == TimeSpan.Zero || IsOn, $"{path}:SetAsideKeep: only a node with an admin API deletes files. Set {path}:Port.");
        Check(ClientAuthorities is null || Certificate is not null,
            $"{path}:Certificate: client certificates are only used with TLS, so the admin API needs a certificate of its own.");
        if (TokenFile.Length > 0 && AdminTokenFile.Problem(TokenFile) is { } problem)
        {
            errors.Add($"{path}:TokenFile: {problem}");
        }

        if (ReadTokenFile.Length > 0 && AdminTokenFile.Problem(ReadTokenFile) is { } other)
        {
            errors.Add($"{path}:ReadTokenFile: {other}");
        }

        if (DoveadmPasswordFile.Length > 0 && PasswordFile.FindProblem(DoveadmPasswordFile) is { } unusable)
        {
            errors.Add($"{path}:{nameof(DoveadmPasswordFile)}: {unusable}.");
        }

        if (TrustedOperators.Count > 0)
        {
            Check(!TrustedOperators.Exists(string.IsNullOrWhiteSpace), $"{path}:TrustedOperators: give a DNS name in each entry.");
            Check(
                !IsOn || (Certificate is not null && TokenFile.Length > 0),
                $"{path}:TrustedOperators: give this node a Certificate for servers and clients, and a TokenFile of its own.");
            Check(
                Authorities.Length > 0 && PemFiles.FindProblem(Authorities) is null,
                $"{path}:Authorities: with TrustedOperators, name a PEM file with the CAs that sign the nodes' certificates.");
        }

        errors.AddRange(ToTls()?.Validate(path) ?? []);
        foreach (var (name, file) in new[] { (nameof(Authorities), Authorities), (nameof(OperatorCertificate), OperatorCertificate),
            (nameof(OperatorKey), OperatorKey), (nameof(ConsulTokenFile), ConsulTokenFile) })
        {
            Check(file.Length == 0 || File.Exists(file), $"{path}:{name}: there is no file '{file}'.");
        }

        Check(OperatorCertificate.Length > 0 == OperatorKey.Length > 0,
            $"{path}:OperatorKey: an operator's certificate needs both OperatorCertificate and OperatorKey.");
        return errors;

        void Check(bool isGood, string error)
        {
            if (!isGood)
            {
                errors.Add(error);
            }
        }
    }
}
