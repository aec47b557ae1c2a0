namespace MailProxy.Proxy.Login.Authenticate;

public sealed class SaslMechanisms
{
    /// <summary>APOP, POP3's login with a digest (RFC 1939 7). It is not a SASL mechanism, but the settings list it with the SASL mechanisms.</summary>
    public const string Apop = "APOP";

    private readonly string[] _names;

    /// <param name="names">Names from the list <see cref="Known"/>, in upper case and in order of preference.</param>
    public SaslMechanisms(IEnumerable<string> names) => _names = [.. names];

    public static SaslMechanisms Passwords { get; } = new(["PLAIN", "LOGIN"]);

    /// <param name="takes">
    /// The kinds of credentials that the directory can check. If the directory checks only tokens, no password mechanism is offered. Such a mechanism would
    /// make clients ask their users for a password that cannot be checked.
    /// </param>
    public static SaslMechanisms For(CredentialKinds takes) => takes switch
    {
        CredentialKinds.Passwords => Passwords,
        CredentialKinds.Tokens => new(BearerExchange.Mechanisms),
        _ => new([.. Passwords.Names, .. BearerExchange.Mechanisms]),
    };

    public static CredentialKinds KindOf(string name) => BearerExchange.Mechanisms.Contains(name) ? CredentialKinds.Tokens : CredentialKinds.Passwords;

    public static IReadOnlyList<string> Known { get; } =
        ["PLAIN", "LOGIN", .. BearerExchange.Mechanisms, "SCRAM-SHA-256-PLUS", "SCRAM-SHA-256", "SCRAM-SHA-1-PLUS", "SCRAM-SHA-1", "EXTERNAL", "CRAM-MD5",
            Apop, GssapiExchange.Mechanism];

    public IReadOnlyList<string> Names => _names;

    /// <summary>The Kerberos settings. Required if GSSAPI is one of the mechanisms.</summary>
    public KerberosAcceptor? Kerberos { get; init; }

    /// <summary>True when the settings list the mechanism, whose name must be in upper case.</summary>
    public bool Offers(string name) => Array.IndexOf(_names, name) >= 0;

    /// <summary>The SASL mechanisms that can be used on a connection, in order of preference.</summary>
    internal IEnumerable<string> On(OfferState state) => _names.Where(name => IsPossible(name, state));

    /// <summary>True when the settings list the mechanism, and it can be used on the connection.</summary>
    internal bool Offers(string name, OfferState state) => Offers(name) && IsPossible(name, state);

    internal bool OffersBinding(OfferState state) => state.HasFlag(OfferState.CanBind) && _names.Any(IsBinding);

    private static bool IsBinding(string name) => name.EndsWith("-PLUS", StringComparison.Ordinal);

    private static bool IsPossible(string name, OfferState state) =>
        name != Apop && (state.HasFlag(OfferState.CanBind) || !IsBinding(name)) && (state.HasFlag(OfferState.HasCertificate) || name != "EXTERNAL");
}
