using Microsoft.IdentityModel.Tokens;

namespace MailProxy.Directory.Providers.OAuth;

/// <summary>The public keys with which an issuer's signatures are verified (RFC 7517). The set is immutable.</summary>
internal sealed class KeySet
{
    // The maximum number of keys. Issuers have two to ten keys. A limit is needed, because a token without a key id is tried with one key after another.
    private const int MostKeys = 100;

    // The minimum length of an RSA modulus in octets. NIST SP 800-131A forbids RSA keys of less than 2,048 bits.
    private const int LeastModulus = 2_048 / 8;
    private const int MostModulus = 8_192 / 8;

    // The maximum length of an RSA exponent in octets. The usual exponent, 65537, has three octets. A long exponent makes verification slow.
    private const int MostExponent = 4;

    // In Entra ID's key sets, this member names the tenant to which a key belongs.
    private const string Owner = "issuer";

    private static readonly (string Curve, int Octets, string Algorithm)[] Curves = [("P-256", 32, "ES256"), ("P-384", 48, "ES384"), ("P-521", 66, "ES512")];

    private readonly IReadOnlyList<JsonWebKey> _keys;

    private KeySet(IReadOnlyList<JsonWebKey> keys) => _keys = keys;

    public int Count => _keys.Count;

    /// <summary>Reads a set of keys. A key is ignored if it is too short, or if it is not meant for verifying signatures.</summary>
    public static KeySet Parse(byte[] json)
    {
        if (TokenClaims.TryParse(json)?.Objects("keys", MostKeys) is not { } entries)
        {
            throw new IssuerFaultException($"it is not a key set (RFC 7517 5) of at most {MostKeys} keys");
        }

        JsonWebKey[] keys = [.. entries.Select(Read).OfType<JsonWebKey>()];
        return keys.Length > 0
            ? new KeySet(keys)
            : throw new IssuerFaultException("it has no public key of RSA (2048 bits or more) or an elliptic curve (P-256, P-384, P-521) for signatures");
    }

    /// <summary>Finds the keys that fit a token's key id and algorithm. For a token without a key id, only the algorithm counts.</summary>
    public IReadOnlyList<JsonWebKey> Find(string? kid, string algorithm, string? issuer) =>
        [.. _keys.Where(key => (kid is null || key.Kid == kid) && Suits(key, algorithm) && TenantIssuer.MaySign(OwnerOf(key), issuer))];

    /// <summary>Returns true if the set has a key with this id, whatever its algorithm.</summary>
    public bool Knows(string? kid) => kid is null || _keys.Any(key => key.Kid == kid);

    public bool IsSame(KeySet? other) => other is not null && _keys.Select(TextOf).ToHashSet(StringComparer.Ordinal).SetEquals(other._keys.Select(TextOf));

    private static string? OwnerOf(JsonWebKey key) => key.AdditionalData.TryGetValue(Owner, out var owner) ? owner as string : null;

    private static string TextOf(JsonWebKey key) => $"{key.Kid} {key.Alg} {key.N} {key.E} {key.Crv} {key.X} {key.Y} {OwnerOf(key)}";

    private static bool Suits(JsonWebKey key, string algorithm) =>
        (key.Alg is null || key.Alg == algorithm)
        && (key.Kty == "RSA" ? algorithm[0] is 'R' or 'P' : Curves.Any(curve => curve.Curve == key.Crv && curve.Algorithm == algorithm));

    // Copies only the public values of a key. Private values, certificates and URLs are left out.
    private static JsonWebKey? Read(TokenClaims entry)
    {
        if (entry.Text("use") is not (null or "sig"))
        {
            return null;
        }

        var key = new JsonWebKey { Kty = entry.Text("kty"), Kid = entry.Text("kid"), Alg = entry.Text("alg") };
        if (entry.Text(Owner) is { } owner)
        {
            key.AdditionalData[Owner] = owner;
        }

        switch (key.Kty)
        {
            case "RSA":
                (key.N, key.E) = (entry.Text("n"), entry.Text("e"));
                return Length(key.N) is >= LeastModulus and <= MostModulus && Length(key.E) is >= 1 and <= MostExponent ? key : null;
            case "EC":
                (key.Crv, key.X, key.Y) = (entry.Text("crv"), entry.Text("x"), entry.Text("y"));
                return Curves.FirstOrDefault(curve => curve.Curve == key.Crv) is { Octets: > 0 and var length } && Length(key.X) == length
                    && Length(key.Y) == length ? key : null;
            default:
                return null;
        }
    }

    private static int Length(string? text) => text is not null && Base64Url.IsValid(text, out var length) ? length : -1;
}
