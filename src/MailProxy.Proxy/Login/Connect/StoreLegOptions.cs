namespace MailProxy.Proxy.Login.Connect;

public class StoreLegOptions
{
    /// <summary>
    /// How the proxy logs in at a store. external: with the proxy's client certificate (SASL EXTERNAL). token: with a token that the proxy signs for this login
    /// (OAUTHBEARER). master: with the proxy's own account (SASL PLAIN). password: with the client's password. bearer: with the client's OAuth token.
    /// common: with the user's name and the password in MasterPasswordFile. A store
    /// can override this setting in its Consul service, with the meta key named login.
    /// </summary>
    public StoreLoginMethod Login { get; set; } = StoreLoginMethod.External;

    /// <summary>
    /// The directory may send a user to an address that belongs to no known store. This setting says how connections to such an address are encrypted: none,
    /// starttls or implicit.
    /// </summary>
    public StoreTlsMode AddressTls { get; set; } = StoreTlsMode.StartTls;

    /// <summary>For the login method master: the proxy's account at the stores.</summary>
    public string? MasterUser { get; set; }

    /// <summary>For the login method master: file with the password of MasterUser on its first line.</summary>
    public string? MasterPasswordFile { get; set; }

    /// <summary>
    /// For the login method token: PEM file with the private key that signs the tokens, for the curve P-256 (openssl genpkey -algorithm EC -pkeyopt
    /// ec_paramgen_curve:P-256). If the file changes, the proxy reads it again.
    /// </summary>
    [RestartOnly]
    public string? TokenKeyFile { get; set; }

    /// <summary>For the login method token: the issuer that the tokens name. At the stores, Access:TokenIssuer must have the same value.</summary>
    [RestartOnly]
    public string TokenIssuer { get; set; } = "mailproxy";

    /// <summary>
    /// Tell stores the client's address and the session id by IMAP ID or XCLIENT, if the store accepts the command. If this is off, PROXY protocol headers
    /// have the type LOCAL, without an address.
    /// </summary>
    public bool TellClientAddress { get; set; } = true;

    /// <summary>
    /// Sieve extensions that ManageSieve clients see before login, separated by spaces. Once a store has told the proxy its extensions, clients see the store's
    /// list instead.
    /// </summary>
    /// <remarks>
    /// Some mail programs cannot edit Sieve scripts if the server lists no extensions. The default has those that Dovecot, Cyrus and our store know.
    /// </remarks>
    public string SieveExtensions { get; set; } =
        "body comparator-i;ascii-numeric copy date envelope fileinto imap4flags mailbox relational subaddress vacation variables";

    /// <summary>Settings for stores that fail: when an address counts as down, how the proxy tests it, and how fast users return to it.</summary>
    [RestartOnly]
    public StoreHealthOptions Health { get; set; } = new();

    /// <summary>
    /// Addresses from which the proxy connects to stores. One address has ports for about 28,000 connections to one port of a store. Empty: the system
    /// chooses the address.
    /// </summary>
    public List<SourceOptions> Sources { get; set; } = [];

    /// <summary>Stores that have their own CA, certificate name or account, or whose registrations are fixed.</summary>
    public List<StoreAccessOptions> Access { get; set; } = [];

    public IEnumerable<FixedStore> FixedStores() => Access.Where(entry => entry.Addresses.Count > 0 || entry.Login is not null)
        .Select(entry => new FixedStore(entry.Store, entry.Addresses, entry.Login?.ToString().ToLowerInvariant()));

    /// <summary>Returns the source addresses for the store that has this host, or null if there are none.</summary>
    public SourceAddresses? SourcesAt(string host, IRouter router) => Sources.Count == 0 ? null : SourcesOf(
        router?.Stores.FirstOrDefault(store => Sources.Exists(entry => entry.Store == store.Id)
            && store.Candidates.Any(candidate => candidate.Address.Equals(host, StringComparison.OrdinalIgnoreCase)))?.Id ?? "");

    /// <summary>Returns notes on valid settings that may not be what the operator wants.</summary>
    public IEnumerable<string> FindNotes(string path) =>
        Sources.SelectMany(entry => entry.Foreign).Select(address => $"{path}:{nameof(Sources)}: this machine does not have {address}, so it is skipped.");

    internal ValueTask<ConnectionContext> ConnectAsync(Transport.IMailTransport transport, string store, EndPoint address, CancellationToken stop) =>
        Sources.Count > 0 && SourcesOf(store) is { } sources
            ? sources.ConnectAsync(address, transport.ConnectAsync, stop) : transport.ConnectAsync(address, stop);

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in Sources.SelectMany((entry, index) => entry.Validate($"{path}:{nameof(Sources)}:{index}")))
        {
            yield return error;
        }

        if (Sources.CountBy(entry => entry.Store).FirstOrDefault(store => store.Value > 1).Key is { } twice)
        {
            yield return $"{path}:{nameof(Sources)}: there are several entries for {(twice.Length == 0 ? "all stores" : twice)}; join them.";
        }

        foreach (var error in Access.SelectMany((entry, index) => entry.Validate($"{path}:{nameof(Access)}:{index}")))
        {
            yield return error;
        }

        if (Access.CountBy(entry => entry.Store).FirstOrDefault(store => store.Value > 1).Key is { } repeated)
        {
            yield return $"{path}:{nameof(Access)}: there are several entries for {repeated}; join them.";
        }

        foreach (var error in Health.Validate($"{path}:{nameof(Health)}"))
        {
            yield return error;
        }

        if (SieveExtensions.Any(character => character is < ' ' or > '~' or '"' or '\\'))
        {
            yield return $"{path}:{nameof(SieveExtensions)}: give names of Sieve extensions with blanks in between, like fileinto vacation.";
        }

        if (Login is StoreLoginMethod.Master or StoreLoginMethod.Common && string.IsNullOrEmpty(MasterUser)
            && Access.TrueForAll(entry => entry.MasterUser.Length == 0))
        {
            yield return $"{path}:MasterUser: login is '{Login.ToString().ToLowerInvariant()}', so name the proxy's account at the stores.";
        }

        if (Login == StoreLoginMethod.Token && string.IsNullOrEmpty(TokenKeyFile))
        {
            yield return $"{path}:TokenKeyFile: login is 'token', so name the file with the key that signs them (docs/stores.md).";
        }

        if (!string.IsNullOrEmpty(TokenKeyFile) && TokenKeyProblem() is { } problem)
        {
            yield return $"{path}:TokenKeyFile: {problem}";
        }

        if (TokenIssuer.Length == 0 || TokenIssuer.Any(char.IsControl))
        {
            yield return $"{path}:TokenIssuer: name the issuer as the stores do in Access:TokenIssuer ('mailproxy' where nothing is said).";
        }

        if (!string.IsNullOrEmpty(MasterUser) && string.IsNullOrEmpty(MasterPasswordFile))
        {
            yield return $"{path}:MasterPasswordFile: name the file that holds the password of '{MasterUser}'.";
        }

        if (!string.IsNullOrEmpty(MasterPasswordFile) && PasswordFile.FindProblem(MasterPasswordFile) is { } unusable)
        {
            yield return $"{path}:MasterPasswordFile: {unusable}.";
        }
    }

    private SourceAddresses? SourcesOf(string store) => (Sources.Find(entry => entry.Store == store) ?? Sources.Find(entry => entry.Store.Length == 0))?.Parsed;

    private string? TokenKeyProblem()
    {
        try
        {
            PemKeys.LoadPrivate(TokenKeyFile!).Dispose();
            return null;
        }
        catch (CertificateFileException exception)
        {
            return exception.Message;
        }
    }
}
