namespace MailProxy.Operations.Import;

// Dovecot 2.3, "passdb extra fields": proxy[_maybe] host=... [port=...] [ssl=...] [starttls=...] [destuser=...] [master=...] [pass=...]

/// <summary>Reads the fields by which a Dovecot passdb sends a user to another server. Adds a note for each field that MailProxy does not support.</summary>
internal sealed class ProxyFields
{
    /// <summary>The note that the import reports if a user has a different name on the mail server.</summary>
    public const string OtherName =
        "the server knows the user by another name. The proxy logs in by the name in its directory; an auth_http service can name another";

    // Dovecot's fields, each with a note that says what to do instead. The note is null if the field is imported or does not matter to a proxy.
    private static readonly Dictionary<string, string?> Known = new(StringComparer.Ordinal)
    {
        ["proxy"] = null,
        ["host"] = null,
        ["hostip"] = null,
        ["port"] = null,
        ["ssl"] = null,
        ["starttls"] = null,
        ["destuser"] = null,
        ["director_tag"] = null,
        ["nologin"] = null,
        ["nopassword"] = null,
        ["nodelay"] = null,
        ["proxy_maybe"] = "the proxy connects to this server even if that is the proxy's own machine. Dovecot needs another port there",
        ["proxy_always"] = "the proxy always connects to the user's store",
        ["director_proxy_maybe"] = "the proxy always connects to the user's store",
        ["master"] = "the proxies log in as one account for all users: set Stores:Login to master, and Stores:MasterUser",
        ["pass"] = "the password for the server is not imported. Put a master password into Stores:MasterPasswordFile",
        ["protocol"] = "stores get mail by LMTP",
        ["proxy_timeout"] = "Limits:StoreConnect and Limits:StoreLogin are for all stores",
        ["proxy_mech"] = "the store's login decides how the proxy logs in",
        ["proxy_noauth"] = "the proxy always logs in at the store",
        ["proxy_nopipelining"] = "the proxy waits for the store's answers by itself",
        ["proxy_not_trusted"] = "the proxy tells the store the client's address if the store accepts that",
        ["proxy_refresh"] = "a change of a user's store ends the sessions at the old one",
        ["proxy_host_immediate_failure_after"] = "a store that does not answer is left alone and tried again by itself",
        ["source_ip"] = "the system chooses the address from which the proxy connects",
    };

    private readonly List<string> _lost = [];
    private string? _name;

    /// <summary>The mail server to which Dovecot connects for the user, or null if the fields name none.</summary>
    public string? Host { get; private set; }

    /// <summary>The tag by which a Dovecot Director chooses a group of servers, or null if the fields have no tag.</summary>
    public string? Tag { get; private set; }

    public string? Port { get; private set; }

    /// <summary>
    /// How the server's port uses TLS: <c>none</c>, <c>starttls</c> or <c>implicit</c>. A mail store's metadata in Consul uses the same values.
    /// </summary>
    public string Tls { get; private set; } = "none";

    /// <summary>
    /// How the proxy logs in to the server. A mail store's metadata in Consul uses the same values. The default is <c>password</c>, because Dovecot sends the
    /// user's own password if the fields contain none.
    /// </summary>
    public string Login { get; private set; } = "password";

    /// <summary>True if the user's mail server checks the password, and false if Dovecot's proxy checks it.</summary>
    public bool HasNoPassword { get; private set; }

    /// <summary>
    /// True if the user cannot log in: the fields contain <c>nologin</c>, but name no server. If the fields name a server, nologin only means that the mail is
    /// on another machine.
    /// </summary>
    public bool IsDisabled { get; private set; }

    /// <summary>Notes about fields that are not imported, one sentence each.</summary>
    public IReadOnlyList<string> Lost => _lost;

    public static bool IsKnown(string key) => Known.ContainsKey(key) || key.StartsWith("forward_", StringComparison.Ordinal);

    /// <param name="fields">The fields of a passdb. Fields that do not concern a proxy are skipped.</param>
    /// <param name="user">The user's canonical name, or null if the fields apply to all users.</param>
    public static ProxyFields Read(IEnumerable<KeyValuePair<string, string>> fields, string? user)
    {
        var read = new ProxyFields();
        var (isProxied, isClosed) = (false, false);
        foreach (var (key, value) in fields.Where(field => IsKnown(field.Key)))
        {
            read.Take(key, value);
            isProxied |= key is "proxy" or "proxy_maybe" or "host" or "hostip";
            isClosed |= key == "nologin";
        }

        // A value that begins with "%", such as %u, is a variable for the user's own name.
        if (read._name is [not '%', ..] other && !other.Equals(user, StringComparison.OrdinalIgnoreCase))
        {
            read._lost.Add($"destuser: {OtherName}");
        }

        read.IsDisabled = isClosed && !isProxied;
        return read;
    }

    private void Take(string key, string value)
    {
        switch (key)
        {
            case "host" when value.Length > 0:
                Host = value.ToLowerInvariant();
                break;
            case "hostip" when value.Length > 0:
                // Dovecot's field "hostip" contains the host's address, and is used only if there is no host name.
                Host ??= value;
                break;
            case "director_tag" when value.Length > 0:
                Tag = value;
                break;
            case "port":
                Port = value;
                break;
            case "ssl" or "starttls":
                Tls = key == "ssl" && Tls != "starttls" ? "implicit" : "starttls";
                if (value == "any-cert")
                {
                    _lost.Add($"{key}=any-cert: the proxy checks the server's certificate. Name who signed it in Stores:Tls:Authorities");
                }

                break;
            case "destuser":
                _name = value;
                break;
            case "nopassword":
                HasNoPassword = true;
                break;
            case "master" or "pass" when value.Length > 0:
                Login = "master";
                _lost.Add($"{key}: {Known[key]}");
                break;
            default:
                if (!Known.TryGetValue(key, out var instead))
                {
                    _lost.Add($"{key}: fields for the server are not handed on");
                }
                else if (instead is not null && key is not ("master" or "pass"))
                {
                    _lost.Add($"{key}: {instead}");
                }

                break;
        }
    }
}
