using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace MailProxy.Store.Access.Tokens;

/// <summary>
/// Checks the tokens of proxies (<see cref="StoreToken"/>). A valid token is signed by a known key with ES256, and was not used before. A valid token also
/// names the configured issuer, this store and the protocol. Tokens name their key by thumbprint (<c>kid</c>, RFC 7638), so that a store can accept both an old
/// and a new key.
/// </summary>
public sealed class StoreTokenVerifier : IDisposable
{
    // The number of used tokens that can be remembered, at about 50 octets each. Each token is remembered for two minutes, so a million tokens are enough for
    // 8,000 logins a second.
    private const int MostRemembered = 1_000_000;

    // The maximum number of characters in a token's id, and in the session id that the token contains. An id of 128 random bits has 22 characters.
    private const int LongestId = 64;

    private readonly FollowedFile<FrozenDictionary<string, ECDsaSecurityKey>> _keys;
    private readonly JsonWebTokenHandler _handler = new();
    private readonly TokenValidationParameters _rules;
    private readonly ReplayGuard _used;
    private readonly TimeProvider _time;

    /// <summary>Reads the public keys from a file. The file is read again whenever it changes.</summary>
    /// <param name="issuer">The issuer that tokens must name (<c>iss</c>).</param>
    /// <param name="storeId">This store's id, which tokens must name (<c>aud</c>).</param>
    /// <exception cref="CertificateFileException">The keys file cannot be used.</exception>
    public StoreTokenVerifier(string keysFile, string issuer, string storeId, ILogger logger, TimeProvider time, int mostRemembered = MostRemembered)
    {
        _time = time;
        _keys = new(keysFile, LoadKeys, logger, time);

        // The clocks of proxies and stores may differ, so used tokens are remembered for longer than their lifetime.
        _used = new ReplayGuard(mostRemembered, StoreToken.Lifetime + (2 * StoreToken.ClockSkew), time);
        _rules = new TokenValidationParameters
        {
            // Only ES256 is allowed. Otherwise, the header of a token could choose a weak algorithm: "none", or HS256 with the public key as its secret (RFC
            // 8725 2.1).
            ValidAlgorithms = [SecurityAlgorithms.EcdsaSha256],
            ValidTypes = [StoreToken.Type],
            ValidIssuer = issuer,
            ValidAudience = storeId,
            RequireSignedTokens = true,
            RequireExpirationTime = true,
            TryAllIssuerSigningKeys = false,
            IssuerSigningKeyResolver = (_, _, kid, _) => kid is not null && _keys.Current.TryGetValue(kid, out var key) ? [key] : [],
            LifetimeValidator = (notBefore, expires, _, _) => IsGoodNow(notBefore, expires),
        };
    }

    /// <summary>An error text if the current content of the keys file cannot be used, otherwise null.</summary>
    public string? Refusal => _keys.Refusal;

    public void Reload() => _keys.Reload();

    public void Dispose() => _keys.Dispose();

    /// <summary>Reads the public keys of a PEM file. The result maps thumbprints to keys.</summary>
    /// <exception cref="CertificateFileException">The file cannot be used.</exception>
    public static FrozenDictionary<string, ECDsaSecurityKey> LoadKeys(string path)
    {
        var keys = new Dictionary<string, ECDsaSecurityKey>(StringComparer.Ordinal);
        foreach (var ecdsa in PemKeys.LoadPublic(path))
        {
            var key = new ECDsaSecurityKey(ecdsa);
            key.KeyId = Base64UrlEncoder.Encode(key.ComputeJwkThumbprint());
            keys[key.KeyId] = key;
        }

        return keys.ToFrozenDictionary(StringComparer.Ordinal);
    }

    /// <summary>Checks a token and marks it as used. The outcome is Unavailable if there is no room to remember another used token.</summary>
    /// <param name="token">The token as received, at most 8,192 characters.</param>
    /// <param name="user">The user name that the client sent in addition to the token, or an empty string if it sent none.</param>
    /// <param name="protocol">The protocol of the login, e.g. <c>imap</c>. It must match the token's claim <see cref="StoreToken.Protocol"/>.</param>
    internal async ValueTask<AccessResult> VerifyAsync(string token, string user, string protocol)
    {
        var result = await _handler.ValidateTokenAsync(token, _rules);
        if (!result.IsValid || result.SecurityToken is not JsonWebToken jwt)
        {
            return Refused(ReasonOf(result.Exception));
        }

        if (!CanonicalUser.TryParse(jwt.Subject ?? "", out var subject))
        {
            return Refused("without a valid user");
        }

        if (user.Length > 0 && user != subject)
        {
            return Refused("for another user");
        }

        if (!jwt.TryGetPayloadValue<string>(StoreToken.Protocol, out var forProtocol) || forProtocol != protocol)
        {
            return Refused("for another protocol");
        }

        if (jwt.Id is not { Length: > 0 and <= LongestId } id)
        {
            return Refused("without an id");
        }

        // This check comes last, because it marks the token as used. A token that fails an earlier check is not marked.
        return _used.TryUse(id) switch
        {
            true => new(AccessOutcome.Granted, subject, $"OAUTHBEARER by token of session {SessionOf(jwt)}"),
            false => Refused("that was already used"),
            null => new(AccessOutcome.Unavailable, "", "OAUTHBEARER, but too many tokens are in use to remember another one"),
        };
    }

    private static AccessResult Refused(string what) => new(AccessOutcome.Refused, "", $"OAUTHBEARER with a token {what}");

    // Only the exception's type is used, because its message may contain parts of the token.
    private static string ReasonOf(Exception? exception) => exception switch
    {
        SecurityTokenInvalidAudienceException => "for another store",
        SecurityTokenInvalidIssuerException => "from another issuer",
        SecurityTokenInvalidLifetimeException or SecurityTokenNoExpirationException =>
            "that is not valid now: it has expired, is not valid yet (compare the clocks), or is valid for too long",
        SecurityTokenSignatureKeyNotFoundException => "whose key is not in the keys file",
        SecurityTokenInvalidTypeException => "of another type",
        SecurityTokenInvalidAlgorithmException => "that is not signed with ES256",
        SecurityTokenInvalidSignatureException => "with a wrong signature",
        _ => "that is malformed",
    };

    private static string SessionOf(JsonWebToken token) =>
        token.TryGetPayloadValue<string>(StoreToken.Session, out var session) && session is { Length: > 0 and <= LongestId }
            && session.All(char.IsAsciiLetterOrDigit)
            ? session
            : "-";

    private bool IsGoodNow(DateTime? notBefore, DateTime? expires)
    {
        var now = _time.GetUtcNow().UtcDateTime;
        return notBefore is { } from && expires is { } to
            && from - StoreToken.ClockSkew <= now && now < to + StoreToken.ClockSkew && to - from <= StoreToken.Lifetime;
    }
}
