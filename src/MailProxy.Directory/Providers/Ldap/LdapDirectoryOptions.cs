namespace MailProxy.Directory.Providers.Ldap;

/// <summary>The settings in the section <c>Directory:Ldap</c>: the LDAP servers and the attributes of their entries.</summary>
public sealed class LdapDirectoryOptions
{
    /// <summary>LDAP servers: ldap://host[:port] or ldaps://host[:port]. Requests go to the first server in this list that works.</summary>
    [Required]
    public List<string> Servers { get; set; } = [];

    /// <summary>Use StartTLS on ldap:// connections.</summary>
    /// <remarks>The proxy begins TLS before it sends anything else (RFC 4511 4.14).</remarks>
    public bool StartTls { get; set; }

    /// <summary>PEM file with the CAs that sign the servers' certificates. Host names are always verified. Empty: the CAs of the system's ldap.conf.</summary>
    public string Authorities { get; set; } = "";

    /// <summary>DN of the service account that searches. Empty: anonymous.</summary>
    public string BindDn { get; set; } = "";

    /// <summary>File with the service account's password on its first line. It is read whenever a connection is opened.</summary>
    public string BindPasswordFile { get; set; } = "";

    /// <summary>DN below which users and aliases are searched.</summary>
    [Required]
    public string Base { get; set; } = "";

    /// <summary>subtree: search all levels below Base. onelevel: only the first.</summary>
    public LdapScope Scope { get; set; }

    /// <summary>Who checks passwords. bind: the LDAP server. hash: the proxy, with password hashes that the service account can read.</summary>
    public LdapMode Mode { get; set; }

    /// <summary>Domain that is added to user names without a domain. Empty: such names are searched as they are.</summary>
    public string DefaultDomain { get; set; } = "";

    /// <summary>
    /// Filter that finds the user who logs in. {user}, {local} and {domain} stand for the whole name and its parts, escaped. If it finds several entries, the
    /// login fails temporarily.
    /// </summary>
    public string UserFilter { get; set; } = "(mail={user})";

    /// <summary>Filter that finds the user or alias of a mail address. Placeholders as in UserFilter.</summary>
    public string AddressFilter { get; set; } = "(mail={user})";

    /// <summary>
    /// Filter that finds all users, for operators' commands. It has no placeholders. Empty: UserFilter, with * for each value that has a placeholder.
    /// </summary>
    public string ListFilter { get; set; } = "";

    /// <summary>Local domains. Empty: DomainFilter finds them.</summary>
    public List<string> Domains { get; set; } = [];

    /// <summary>DN below which domains are searched. Empty: Base.</summary>
    public string DomainBase { get; set; } = "";

    /// <summary>
    /// Filter that finds a local domain, with the placeholder {domain}. It is used for domains that are not listed in Domains. Example: (dc={domain}).
    /// </summary>
    public string DomainFilter { get; set; } = "";

    /// <summary>Attribute with the user's name. If it has several values, the first in alphabetical order is used.</summary>
    public string Name { get; set; } = "mail";

    /// <summary>Attribute with the id of the user's store. Empty: none.</summary>
    public string Home { get; set; } = "";

    /// <summary>Attribute that makes an entry an alias. Its values are addresses or the DNs of users. Empty: none.</summary>
    public string Member { get; set; } = "";

    /// <summary>Attribute that tells whether an account is disabled. Empty: none.</summary>
    public string Disabled { get; set; } = "mailProxyDisabled";

    /// <summary>
    /// An account is disabled if the attribute named in the setting Disabled has one of these values. Upper and lower case make no difference. &amp;2 matches
    /// any number in which the bit with the value 2 is set. Empty: TRUE, yes and 1.
    /// </summary>
    public List<string> DisabledValues { get; set; } = [];

    /// <summary>Attribute that tells whether a password has expired. Empty: none.</summary>
    public string Expired { get; set; } = "mailProxyExpired";

    /// <summary>
    /// A password has expired if the attribute named in the setting Expired has one of these values. The syntax is the same as for DisabledValues.
    /// </summary>
    public List<string> ExpiredValues { get; set; } = [];

    /// <summary>Attribute with the user's quota. Empty: none.</summary>
    public string Quota { get; set; } = "";

    /// <summary>
    /// For mode hash: attributes with password hashes. One matching hash is enough. A value without a scheme counts as clear text. A user can have up to 16
    /// passwords, including AppPasswords. Empty: userPassword.
    /// </summary>
    public List<string> Passwords { get; set; } = [];

    /// <summary>
    /// For mode hash: attribute with application passwords, each as label:protocols:{SCHEME}hash. Protocols are separated by commas, and an empty list allows
    /// all. These passwords still work when the main password has expired. Empty: none.
    /// </summary>
    public string AppPasswords { get; set; } = "";

    /// <summary>Attribute with the names of the users on whose behalf this user may log in. Empty: none.</summary>
    public string MayActAs { get; set; } = "";

    /// <summary>Attribute with the networks from which the user may log in. Empty: none.</summary>
    public string AllowNets { get; set; } = "mailProxyAllowNets";

    /// <summary>Attribute with the protocols that the user may use. Empty: none.</summary>
    public string Protocols { get; set; } = "mailProxyProtocols";

    /// <summary>Further attributes to keep for each user, under their lower-case names. Several values are joined by commas.</summary>
    public List<string> Attributes { get; set; } = [];

    /// <summary>
    /// Number of threads for searches. Each thread has one connection to a server. In mode bind, a second set of connections, of the same size, is used to
    /// check passwords.
    /// </summary>
    /// <remarks>
    /// One thread sends about 8,000 searches a second to OpenLDAP. A check of a password takes longer than a search, because the LDAP server must compute a
    /// hash.
    /// </remarks>
    [Range(1, 256)]
    public int Connections { get; set; } = 8;

    /// <summary>Maximum number of lookups that wait for a thread. Any further lookup fails with a temporary error.</summary>
    /// <remarks>Each waiting lookup takes about 1 KB of memory.</remarks>
    [Range(1, 100_000)]
    public int Waiting { get; set; } = 1024;

    /// <summary>How long the proxy waits for each answer from a server. The time is rounded up to full seconds.</summary>
    /// <remarks>The timeout is rounded up, because the LDAP library counts in whole seconds. A search with an index takes a millisecond.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "01:00:00")]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>Timeout of the TCP connection. The TLS handshake has the same timeout.</summary>
    /// <remarks>
    /// If the first packet of a connection is lost, it is sent again after a second (RFC 6298). The default timeout leaves enough time for one lost packet.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "01:00:00")]
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Timeout of a whole lookup, including the wait for a thread and the requests to all servers.</summary>
    /// <remarks>The default is shorter than the time after which mail programs give up: 10 to 30 s.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "01:00:00")]
    public TimeSpan Budget { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>Connections that were idle for longer than this time are not used again.</summary>
    /// <remarks>Many firewalls forget idle connections after 5 min, so the proxy must close them earlier.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "01:00:00")]
    public TimeSpan IdleLimit { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Longest pause before a failed server is tried again. The first pause is half a second, and each failure doubles it.</summary>
    /// <remarks>Each pause is shortened by a random amount of up to half, so that the nodes do not all retry the server at the same time.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "01:00:00")]
    public TimeSpan LongestPause { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum number of members of one alias, including the members of nested aliases. The same limit applies to the values of one attribute. Mail for a
    /// larger alias is deferred.
    /// </summary>
    /// <remarks>Each member costs one search, and 64 searches share a round trip. So 5,000 members at a server 30 ms away fit into Budget.</remarks>
    [Range(1, 100_000)]
    public int Members { get; set; } = 5000;

    /// <summary>
    /// For mode bind: if a user repeats the same wrong password, the proxy waits up to this long before it asks the LDAP server again. Without this pause, the
    /// server would lock the account after a few repetitions. If the user's entry changes, the server is asked at once. The first pause is ten minutes, and it
    /// grows while the password is still wrong. 0: ask each time.
    /// </summary>
    /// <remarks>The pause after the first wrong password is 10 min. Each later pause is six times as long as the pause before it, up to this setting.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "7.00:00:00")]
    public TimeSpan WrongPasswords { get; set; } = TimeSpan.FromDays(1);

    internal LdapDirectoryOptions With(IEnumerable<string> servers)
    {
        var copy = (LdapDirectoryOptions)MemberwiseClone();
        copy.Servers = [.. servers];
        return copy;
    }

    internal IEnumerable<string> Validate(string path) => LdapOptionsValidator.Validate(this, path);
}

public enum LdapMode
{
    /// <summary>The LDAP server checks the password. The proxy finds the user's entry, and then logs in to the server as this user (RFC 4513 5.1.3).</summary>
    Bind,

    /// <summary>
    /// The proxy compares the password with the hashes in the user's entry (RFC 4519 2.41). The service account must have the right to read the hashes.
    /// </summary>
    Hash,
}
