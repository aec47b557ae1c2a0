using MailProxy.Http;

namespace MailProxy.Certificates.Acme;

public sealed class AcmeOptions
{
    internal const string ByHttp = "http-01";
    internal const string ByTls = "tls-alpn-01";
    internal const string ByDns = "dns-01";

    internal const string BusyPortAdvice = "Behind a web server, set Acme:Listen to another port, as docs/tls.md says";

    // Let's Encrypt allows at most 100 host names in a certificate.
    internal const int MostNames = 100;

    /// <summary>URL of the CA's ACME directory, e.g. https://acme-v02.api.letsencrypt.org/directory. Empty: no ACME.</summary>
    public string Server { get; set; } = "";

    /// <summary>Accept the CA's terms of service. Must be true.</summary>
    public bool AcceptTerms { get; set; }

    /// <summary>Mail address at which the CA can reach you. Empty: none.</summary>
    public string Email { get; set; } = "";

    /// <summary>
    /// Host names in the certificate. Wildcards need dns-01. Empty: Node:HostName. Proxies with the same names share one certificate. After a change, the old
    /// certificate stays in use until the new one has arrived.
    /// </summary>
    public List<string> Names { get; set; } = [];

    /// <summary>Patterns such as mail.{domain}. Each domain of the directory gets a certificate of its own with these names.</summary>
    public List<string> CustomerNames { get; set; } = [];

    /// <summary>File with customers' host names. The names on each line get a certificate of their own. It is read again when it changes.</summary>
    public string CustomerFile { get; set; } = "";

    /// <summary>
    /// How the CA checks that the names are yours. http-01: it connects to port 80. tls-alpn-01: it connects to port 443. dns-01: it reads a TXT record that
    /// DnsCommand adds. If Http:Listen uses port 443, do not use tls-alpn-01.
    /// </summary>
    [AllowedValues(ByHttp, ByTls, ByDns)]
    public string Challenge { get; set; } = ByHttp;

    /// <summary>Address for the CA's connections, as ip:port. Empty: port 80 or 443 of all addresses.</summary>
    public string Listen { get; set; } = "";

    /// <summary>For dns-01: full path of a program that changes a TXT record. Its arguments are add or remove, the record's name, and the value.</summary>
    public string DnsCommand { get; set; } = "";

    /// <summary>Time limit for each run of DnsCommand.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan DnsTimeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Key ID of your account at the CA, if the CA needs external account binding (EAB). Empty: none.</summary>
    public string ExternalAccount { get; set; } = "";

    /// <summary>File with the HMAC key of ExternalAccount, in base64url.</summary>
    public string ExternalAccountKeyFile { get; set; } = "";

    /// <summary>
    /// Keep the certificate's key at each renewal, so that TLSA records (DANE) stay right. The key also stays when Names changes. The first order takes the key
    /// of the file that the proxy serves for the name, if its type is KeyType.
    /// </summary>
    public bool KeepKey { get; set; }

    /// <summary>Type of the certificate's key. All mail clients support rsa. With ecdsa, a handshake costs the proxy less CPU time.</summary>
    [AllowedValues("rsa", "ecdsa")]
    public string KeyType { get; set; } = "rsa";

    /// <summary>File with 32 or more random bytes, the same on all proxies. It encrypts the private keys in Consul and in Folder.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>Folder for this proxy's encrypted copy of the certificate. With the copy, the proxy can start while Consul is down.</summary>
    public string Folder { get; set; } = "/var/lib/mailproxy/acme";

    /// <summary>PEM file with the CA that signed the ACME server's HTTPS certificate. Empty: the system's CAs.</summary>
    public string Authorities { get; set; } = "";

    internal bool IsOn => Server.Length > 0;

    internal bool HasCustomers => CustomerNames.Count > 0 || CustomerFile.Length > 0;

    internal IPEndPoint? EndPoint => Listen.Length > 0
        ? HttpOptions.ParseEndPoint(Listen)
        : new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, Challenge == ByHttp ? 80 : 443);

    /// <summary>The names in lower case. The first one is the certificate's main name.</summary>
    internal string[] NamesOr(string hostName) => [.. Names.DefaultIfEmpty(hostName).Select(name => name.TrimEnd('.').ToLowerInvariant()).Distinct()];

    /// <summary>Leaves out the names that one of the wildcards covers. Let's Encrypt refuses an order with both.</summary>
    internal static string[] WithoutCovered(IReadOnlyList<string> names) =>
        [.. names.Where(name => name.Split('.', 2) is not [not "*", var parent] || !names.Contains($"*.{parent}"))];

    /// <param name="usersHttp">The setting <c>Http:Listen</c>.</param>
    internal IEnumerable<string> Validate(string path, string hostName, string? usersHttp) =>
        IsOn ? Problems(hostName, usersHttp).Select(problem => $"{path}:{problem}") : [];

    private static bool IsPattern(string pattern) => pattern.Contains(Customers.CustomerNames.Placeholder, StringComparison.Ordinal)
        && Customers.CustomerNames.HostNameOf(pattern.Replace(Customers.CustomerNames.Placeholder, "example.org", StringComparison.Ordinal)) is not null;

    private static bool IsProgram(string path) => Path.IsPathFullyQualified(path) && File.Exists(path) && (OperatingSystem.IsWindows()
        || (File.GetUnixFileMode(path) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0);

    private IEnumerable<string> Problems(string hostName, string? usersHttp)
    {
        if (!Uri.TryCreate(Server, UriKind.Absolute, out var server) || server.Scheme != Uri.UriSchemeHttps)
        {
            yield return $"{nameof(Server)}: '{Server}' is not a URL with https.";
        }

        if (!AcceptTerms)
        {
            yield return $"{nameof(AcceptTerms)}: read the CA's terms of service, then set this to true.";
        }

        foreach (var name in NamesOr(hostName))
        {
            var host = name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name;
            if (Uri.CheckHostName(host) != UriHostNameType.Dns || !Ascii.IsValid(host))
            {
                yield return $"{nameof(Names)}: '{name}' is not a host name in ASCII.";
            }
            else if (host != name && Challenge != ByDns)
            {
                yield return $"{nameof(Names)}: '{name}' is a wildcard, which needs the {nameof(Challenge)} {ByDns}.";
            }
        }

        foreach (var pattern in CustomerNames.Where(pattern => !IsPattern(pattern)))
        {
            yield return $"{nameof(CustomerNames)}: '{pattern}' is not a pattern such as mail.{Customers.CustomerNames.Placeholder}.";
        }

        if (Names.Count > MostNames || CustomerNames.Count > MostNames)
        {
            yield return $"{nameof(Names)}: a certificate can have at most {MostNames} names.";
        }

        if (Challenge is not (ByHttp or ByTls or ByDns))
        {
            yield return $"{nameof(Challenge)}: '{Challenge}' is not {ByHttp}, {ByTls} or {ByDns}.";
        }

        if (Challenge == ByDns ? !IsProgram(DnsCommand) : DnsCommand.Length > 0)
        {
            yield return Challenge == ByDns
                ? $"{nameof(DnsCommand)}: '{DnsCommand}' is not the full path of an executable file. Arguments are not allowed: put them into a script."
                : $"{nameof(DnsCommand)}: it is used only if {nameof(Challenge)} is {ByDns}.";
        }

        if (ExternalAccount.Length > 0 != ExternalAccountKeyFile.Length > 0)
        {
            yield return $"{nameof(ExternalAccount)}: an external account needs both {nameof(ExternalAccount)} and {nameof(ExternalAccountKeyFile)}.";
        }
        else if (ExternalAccount.Length > 0 && Certificates.Acme.ExternalAccount.ReadKey(ExternalAccountKeyFile).Problem is { } unusable)
        {
            yield return $"{nameof(ExternalAccountKeyFile)}: {unusable}";
        }

        if (KeyType is not ("rsa" or "ecdsa"))
        {
            yield return $"{nameof(KeyType)}: '{KeyType}' is not rsa or ecdsa.";
        }

        if (EndPoint is not { } endPoint)
        {
            yield return $"{nameof(Listen)}: '{Listen}' is not an address; write ip:port.";
        }
        else if (Challenge != ByDns
            && HttpOptions.ParseEndPoint(usersHttp ?? "") is { } users && users.Port == endPoint.Port && (Listen.Length == 0 || users.Equals(endPoint)))
        {
            yield return $"{nameof(Listen)}: Http:Listen has the port {users.Port} too. Use another Challenge.";
        }

        if ((KeyFile.Length == 0 ? "name a file with random bytes: openssl rand -out acme.key 32" : Directory.KeyFile.Read(KeyFile).Problem) is { } problem)
        {
            yield return $"{nameof(KeyFile)}: {problem}";
        }

        if (Folder.Length == 0)
        {
            yield return $"{nameof(Folder)}: name a folder that the proxy may write.";
        }

        if (Authorities.Length > 0 && PemFiles.FindProblem(Authorities) is { } unreadable)
        {
            yield return $"{nameof(Authorities)}: {unreadable}";
        }
    }
}
