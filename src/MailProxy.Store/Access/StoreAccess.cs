using System.Security.Cryptography.X509Certificates;
using MailProxy.Protocols.Sasl;
using MailProxy.Transport.Memory;

namespace MailProxy.Store.Access;

/// <summary>
/// Decides which clients may log in for users. A client can show a trusted certificate (SASL EXTERNAL, RFC 4422 Appendix A). It can send a token that a proxy
/// has signed (OAUTHBEARER, RFC 7628). Or it can give the master account's password (SASL PLAIN with an authorization identity, RFC 4616). The store does not
/// know the passwords of users.
/// </summary>
public sealed class StoreAccess
{
    internal const string OAuthBearer = "OAUTHBEARER";

    private const string CommonName = "2.5.4.3";

    private readonly HashSet<string> _trusted;
    private readonly HashSet<string> _stores;
    private readonly bool _allowsClearText;
    private volatile MasterAccount? _master;
    private readonly StoreTokenVerifier? _tokens;
    private volatile HashSet<string> _operators = [];

    /// <summary>Throws if the master account's password file cannot be used.</summary>
    /// <param name="tokens">The verifier for the proxies' tokens, or null if the store accepts no tokens. The caller must dispose the verifier.</param>
    public StoreAccess(AccessOptions options, StoreTokenVerifier? tokens = null)
    {
        _tokens = tokens;
        _trusted = new(options.TrustedClients, StringComparer.OrdinalIgnoreCase);
        _stores = new(options.TrustedStores, StringComparer.OrdinalIgnoreCase);
        UseOperators(options.TrustedOperators);
        _allowsClearText = options.AllowClearText;
        UseMaster(options);
    }

    /// <summary>Reads the master account's password. If the file cannot be used, the method throws, and the previous password stays in use.</summary>
    public void UseMaster(AccessOptions options) =>
        _master = options.MasterUser.Length == 0 ? null : MasterAccount.Load(options.MasterUser, options.MasterPasswordFile);

    /// <summary>The SASL mechanisms to offer on this connection, best first.</summary>
    public IReadOnlyList<string> Mechanisms(ITlsFeature? tls) =>
    [
        .. IsTrusted(tls) ? ["EXTERNAL"] : Array.Empty<string>(),
        .. MayUseTokens(IsEncrypted(tls)) ? [OAuthBearer] : Array.Empty<string>(),
        .. MayUseMaster(tls) ? ["PLAIN"] : Array.Empty<string>(),
    ];

    public bool IsTrusted(ITlsFeature? tls) => tls is { IsEncrypted: true } && IsTrusted(tls.VerifiedPeerCertificate);

    /// <summary>True if <see cref="AccessOptions.TrustedClients"/> names this certificate. The caller must have verified the certificate.</summary>
    public bool IsTrusted(X509Certificate2? verified) => verified is not null && NamesOf(verified).Any(_trusted.Contains);

    /// <summary>True if <see cref="AccessOptions.TrustedStores"/> names this certificate. The caller must have verified the certificate.</summary>
    public bool IsTrustedStore(X509Certificate2? verified) => verified is not null && NamesOf(verified).Any(_stores.Contains);

    /// <summary>True if this certificate may use all of the move API. The caller must have verified the certificate.</summary>
    public bool IsOperator(X509Certificate2? verified)
    {
        var operators = _operators;
        return operators.Count == 0 ? IsTrusted(verified) : verified is not null && NamesOf(verified).Any(operators.Contains);
    }

    /// <summary>Replaces <see cref="AccessOptions.TrustedOperators"/>.</summary>
    public void UseOperators(IEnumerable<string> names) => _operators = new(names, StringComparer.OrdinalIgnoreCase);

    public bool AllowsClear(IPAddress? peer) => _allowsClearText && peer is not null && IPAddress.IsLoopback(peer);

    /// <summary>
    /// True for a client with a trusted certificate. If clear text is allowed, every client on this machine is trusted too. Trusted clients are allowed to
    /// deliver mail (LMTP), and to say whose connection they forward (XCLIENT).
    /// </summary>
    public bool IsTrusted(ConnectionContext connection) =>
        IsTrusted(connection.Tls()) || (_allowsClearText && IsLocal(connection.RemoteEndPoint));

    /// <summary>Checks the client's SASL message. All mechanisms of the store need only one message from the client.</summary>
    /// <param name="message">The decoded message. The caller overwrites the message afterwards, because it may hold a password.</param>
    /// <param name="protocol">The protocol for which a token must be valid: <c>imap</c>, <c>pop3</c> or <c>sieve</c>.</param>
    public ValueTask<AccessResult> AuthenticateAsync(string mechanism, ReadOnlyMemory<byte> message, ITlsFeature? tls, string protocol)
    {
        if (!mechanism.Equals(OAuthBearer, StringComparison.OrdinalIgnoreCase) || !MayUseTokens(IsEncrypted(tls)))
        {
            return ValueTask.FromResult(Authenticate(mechanism, message.Span, tls));
        }

        if (SaslOAuthBearer.TryParse(message.Span, out var bearer) != ReadStatus.Done)
        {
            return ValueTask.FromResult(new AccessResult(AccessOutcome.Malformed, "", "malformed OAUTHBEARER message"));
        }

        var token = Encoding.ASCII.GetString(bearer!.Token);
        Array.Clear(bearer.Token);
        return VerifyAsync(token, bearer.AuthorizationId, protocol);
    }

    /// <summary>Checks the token of an HTTP request (RFC 6750 2.1).</summary>
    /// <param name="user">The user that the request names, or an empty string if it names none.</param>
    public ValueTask<AccessResult> AuthenticateHttpAsync(string authorization, string user, bool isEncrypted)
    {
        if (!MayUseTokens(isEncrypted))
        {
            return ValueTask.FromResult(new AccessResult(AccessOutcome.NotOffered, "", "Bearer token, but this store does not accept tokens"));
        }

        return BearerToken.TryRead(Encoding.UTF8.GetBytes(authorization), out var token)
            ? VerifyAsync(Encoding.ASCII.GetString(token), user, "http")
            : ValueTask.FromResult(new AccessResult(AccessOutcome.Malformed, "", "Authorization header without a Bearer token"));
    }

    /// <summary>Checks an EXTERNAL or PLAIN message.</summary>
    /// <param name="message">The decoded message. The caller overwrites the message afterwards, because it may hold a password.</param>
    public AccessResult Authenticate(string mechanism, ReadOnlySpan<byte> message, ITlsFeature? tls) => mechanism.ToUpperInvariant() switch
    {
        "EXTERNAL" when IsTrusted(tls) => AuthenticateExternal(message, tls!.VerifiedPeerCertificate!),
        "EXTERNAL" => new(AccessOutcome.NotOffered, "", "EXTERNAL without a trusted certificate"),
        "PLAIN" when MayUseMaster(tls) => AuthenticateMaster(message),
        "PLAIN" => new(AccessOutcome.NotOffered, "", _master is null ? "PLAIN, but there is no master account" : "PLAIN without TLS"),
        _ => new(AccessOutcome.NotOffered, "", "unknown mechanism"),
    };

    private static AccessResult AuthenticateExternal(ReadOnlySpan<byte> message, X509Certificate2 certificate)
    {
        // A certificate identifies a proxy and not a user, so the client must name the user.
        if (message.IsEmpty)
        {
            return new(AccessOutcome.Refused, "", "EXTERNAL without an authorization identity");
        }

        return CanonicalUser.TryParse(message, out var user)
            ? new(AccessOutcome.Granted, user, $"EXTERNAL by {NamesOf(certificate).First()}")
            : new(AccessOutcome.Malformed, "", "EXTERNAL with an identity that is not local@domain");
    }

    private AccessResult AuthenticateMaster(ReadOnlySpan<byte> message)
    {
        if (SaslPlain.TryParse(message, out var plain) != ReadStatus.Done)
        {
            return new(AccessOutcome.Malformed, "", "malformed PLAIN message");
        }

        var isMaster = _master!.Matches(plain!.AuthenticationId, plain.Password);
        Array.Clear(plain.Password);
        if (!isMaster)
        {
            return new(AccessOutcome.Refused, "", "PLAIN with wrong master credentials");
        }

        if (plain.AuthorizationId.Length == 0)
        {
            return new(AccessOutcome.Refused, "", "PLAIN without an authorization identity");
        }

        return CanonicalUser.TryParse(plain.AuthorizationId, out var user)
            ? new(AccessOutcome.Granted, user, $"PLAIN by {plain.AuthenticationId}")
            : new(AccessOutcome.Malformed, "", "PLAIN with an identity that is not local@domain");
    }

    private ValueTask<AccessResult> VerifyAsync(string token, string user, string protocol)
    {
        var canonical = "";
        return user.Length == 0 || CanonicalUser.TryParse(user, out canonical)
            ? _tokens!.VerifyAsync(token, canonical, protocol)
            : ValueTask.FromResult(new AccessResult(AccessOutcome.Malformed, "", "token with an identity that is not local@domain"));
    }

    private static bool IsEncrypted(ITlsFeature? tls) => tls is { IsEncrypted: true };

    private bool MayUseTokens(bool isEncrypted) => _tokens is not null && (_allowsClearText || isEncrypted);

    private bool MayUseMaster(ITlsFeature? tls) => _master is not null && (_allowsClearText || IsEncrypted(tls));

    private static bool IsLocal(EndPoint? peer) => peer is MemoryEndPoint || (peer is IPEndPoint { Address: var address } && IPAddress.IsLoopback(address));

    // Returns a certificate's common names and DNS names. X509Certificate2.GetNameInfo is not used, because it falls back to other names if there is no common
    // name.
    private static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonName)
            .Select(part => part.GetSingleElementValue() ?? "")
            .Concat(certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names => names.EnumerateDnsNames()))
            .Where(name => name.Length > 0);
}

public enum AccessOutcome
{
    Granted,

    /// <summary>The login failed: the credentials are wrong, no user was named, or the client is not allowed to act for users.</summary>
    Refused,

    Malformed,

    NotOffered,

    /// <summary>The store cannot check the login now, so the client gets a temporary failure.</summary>
    Unavailable,
}

/// <param name="User">The canonical user name if access was granted, otherwise an empty string.</param>
/// <param name="Detail">Log text without secrets or control characters: who logged in and how, or why the login failed.</param>
public readonly record struct AccessResult(AccessOutcome Outcome, string User, string Detail);
