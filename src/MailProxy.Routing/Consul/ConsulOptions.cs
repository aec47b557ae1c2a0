namespace MailProxy.Routing.Consul;

/// <summary>The settings for the connection to Consul. Settings that are left empty come from Consul's own environment variables.</summary>
public sealed class ConsulOptions
{
    /// <summary>
    /// Address of the Consul agent: host:port, http://host:port, https://host:port or unix:///path. If empty, the value of CONSUL_HTTP_ADDR is used. If that is
    /// not set either, the address is 127.0.0.1:8500. CONSUL_HTTP_SSL=true selects HTTPS. CONSUL_HTTP_SSL_VERIFY is ignored: certificates are always verified.
    /// </summary>
    public string Address { get; set; } = "";

    /// <summary>ACL token. It is a secret, so TokenFile is safer. If empty, the value of CONSUL_HTTP_TOKEN is used.</summary>
    public string Token { get; set; } = "";

    /// <summary>
    /// File with the ACL token. It is read again when Consul refuses a request. Set this or Token, but not both. If empty, the value of CONSUL_HTTP_TOKEN_FILE
    /// is used.
    /// </summary>
    public string TokenFile { get; set; } = "";

    /// <summary>
    /// PEM file with the CAs that sign Consul's certificate. If empty, the value of CONSUL_CACERT is used. Without any CA file or CA folder, the system's CAs
    /// are used.
    /// </summary>
    public string CaFile { get; set; } = "";

    /// <summary>
    /// Folder with PEM files of the CAs that sign Consul's certificate. If empty, the value of CONSUL_CAPATH is used. The folder is ignored if CaFile is set.
    /// </summary>
    public string CaPath { get; set; } = "";

    /// <summary>
    /// PEM file with the certificate that MailProxy shows to Consul, and its intermediate certificates. If empty, the value of CONSUL_CLIENT_CERT is used. If
    /// that is not set either, MailProxy shows no certificate.
    /// </summary>
    public string ClientCertificate { get; set; } = "";

    /// <summary>PEM file with the private key of ClientCertificate, without a passphrase. If empty, the value of CONSUL_CLIENT_KEY is used.</summary>
    public string ClientKey { get; set; } = "";

    /// <summary>
    /// Name for which Consul's certificate must be valid. Needed only if that name differs from the host in Address. If empty, the value of
    /// CONSUL_TLS_SERVER_NAME is used.
    /// </summary>
    public string ServerName { get; set; } = "";

    /// <summary>
    /// user:password for HTTP Basic authentication, if a web server in front of Consul asks for it. It is a secret. If empty, the value of CONSUL_HTTP_AUTH is
    /// used.
    /// </summary>
    public string HttpAuth { get; set; } = "";

    /// <summary>Namespace in Consul Enterprise. If empty, the value of CONSUL_NAMESPACE is used, or else the token's namespace.</summary>
    public string Namespace { get; set; } = "";

    /// <summary>Admin partition in Consul Enterprise. If empty, the value of CONSUL_PARTITION is used, or else the agent's partition.</summary>
    public string Partition { get; set; } = "";

    /// <summary>Consul datacenter. If empty, the agent's datacenter is used. A proxy refuses to start if this is not its agent's datacenter.</summary>
    /// <remarks>The datacenter must be that of the proxy's own agent, because Consul keeps the proxy's session and services there.</remarks>
    public string Datacenter { get; set; } = "";

    /// <summary>First part of all Consul keys that MailProxy uses, without a slash at either end.</summary>
    public string Prefix { get; set; } = "mailproxy";

    /// <summary>Name of the Consul service under which stores are registered.</summary>
    public string StoreServiceName { get; set; } = "mail-store";

    /// <summary>
    /// For a Consul without client agents: the name of a node, such as mailproxy, that this cluster creates in Consul's catalog and binds its sessions to.
    /// Address then names Consul's servers, and proxies register no service. Empty: sessions belong to the agent that answers.
    /// </summary>
    public string SessionNode { get; set; } = "";

    /// <summary>How long a blocking query may wait. A blocking query is a request that Consul answers when the data changes.</summary>
    /// <remarks>
    /// After Consul was restored from a snapshot, proxies may need this long to notice a change. Consul adds up to a sixteenth. The sum must stay below 30 s,
    /// after which some releases of Consul, and many balancers, drop the answer.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:01", "00:01:00")]
    public TimeSpan WaitTime { get; set; } = TimeSpan.FromSeconds(25);

    /// <summary>Timeout of requests to Consul that do not wait for a change.</summary>
    /// <remarks>The default is above 7 s, because a Consul server without a quorum takes that long to answer.</remarks>
    [Range(typeof(TimeSpan), "00:00:01", "00:02:00")]
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(10);

    // No setting. It carries the requests to an agent in this process, and must outlast being disposed. Null for sockets.
    internal HttpMessageHandler? Network { get; init; }

    // No setting. Connections for a client's blocking queries, beside the usual ones.
    internal int MoreConnections { get; private set; }

    internal ConsulOptions WithMoreConnections(int count)
    {
        var copy = (ConsulOptions)MemberwiseClone();
        copy.MoreConnections = count;
        return copy;
    }

    /// <summary>Returns the same settings with the token from another file.</summary>
    public ConsulOptions WithTokenFile(string file)
    {
        var copy = (ConsulOptions)MemberwiseClone();
        (copy.Token, copy.TokenFile) = ("", file);
        return copy;
    }

    /// <summary>Returns the same settings for another agent.</summary>
    public ConsulOptions WithAddress(string address)
    {
        var copy = (ConsulOptions)MemberwiseClone();
        copy.Address = address;
        return copy;
    }

    /// <summary>Lists every error, with the name of the setting or environment variable that is wrong.</summary>
    public IEnumerable<string> Validate(string path)
    {
        var effective = ConsulEnvironment.Apply(this, Environment.GetEnvironmentVariable);
        if (!ConsulAddress.TryParse(effective.Address, out _, out var problem))
        {
            yield return $"{(Address.Length == 0 ? "CONSUL_HTTP_ADDR" : path + ":Address")}: {problem}";
        }

        if (ConsulEnvironment.SslProblem(Environment.GetEnvironmentVariable) is { } sslProblem)
        {
            yield return sslProblem;
        }

        if (effective.ClientCertificate.Length != 0 != (effective.ClientKey.Length != 0))
        {
            yield return $"{path}:ClientCertificate and {path}:ClientKey (or CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY): give both or none";
        }

        foreach (var (name, variable, file) in new[]
        {
            (nameof(ClientCertificate), "CONSUL_CLIENT_CERT", effective.ClientCertificate), (nameof(ClientKey), "CONSUL_CLIENT_KEY", effective.ClientKey),
        })
        {
            if (file.Length != 0 && !File.Exists(file))
            {
                yield return $"{path}:{name} (or {variable}): there is no file '{file}'";
            }
        }

        if (effective.CaPath.Length != 0 && !System.IO.Directory.Exists(effective.CaPath))
        {
            yield return $"{(CaPath.Length == 0 ? "CONSUL_CAPATH" : path + ":CaPath")}: there is no folder '{effective.CaPath}'";
        }

        if (Token.Length != 0 && TokenFile.Length != 0)
        {
            yield return $"{path}:Token and {path}:TokenFile are both set: keep one";
        }

        if (Token.Any(c => c is < '!' or > '~'))
        {
            yield return $"{path}:Token holds characters that cannot stand in an HTTP header (a space or line end, perhaps)";
        }

        if (effective.TokenFile.Length != 0 && !File.Exists(effective.TokenFile))
        {
            yield return $"{(TokenFile.Length == 0 ? "CONSUL_HTTP_TOKEN_FILE" : path + ":TokenFile")}: there is no file '{effective.TokenFile}'";
        }

        if (effective.CaFile.Length != 0 && !File.Exists(effective.CaFile))
        {
            yield return $"{(CaFile.Length == 0 ? "CONSUL_CACERT" : path + ":CaFile")}: there is no file '{effective.CaFile}'";
        }

        if (ConsulKey.Problem(Prefix) is { } keyProblem)
        {
            yield return $"{path}:Prefix: {keyProblem}";
        }
        else if (Prefix.EndsWith('/'))
        {
            yield return $"{path}:Prefix: write it without the slash at its end";
        }

        if (ServiceNameProblem())
        {
            yield return $"{path}:StoreServiceName: give the name of a Consul service, e.g. mail-store";
        }

        if (!SessionNode.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        {
            yield return $"{path}:SessionNode: give a name of letters, digits and '-' that no other node in Consul has, e.g. mailproxy";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }

    private bool ServiceNameProblem() =>
        StoreServiceName.Length == 0 || StoreServiceName.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.'));
}
