using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace MailProxy.Testing.OAuth;

/// <summary>A key that signs tokens with .NET's own classes, not with the library that verifies them.</summary>
public sealed class TestKey : IDisposable
{
    // One key is shared, because generating an RSA key takes longer than most tests.
    private static readonly Lazy<RSAParameters> Common = new(static () =>
    {
        using var rsa = RSA.Create(2_048);
        return rsa.ExportParameters(includePrivateParameters: true);
    });

    private readonly AsymmetricAlgorithm _key;

    private TestKey(string id, string algorithm, AsymmetricAlgorithm key) => (Id, Algorithm, _key) = (id, algorithm, key);

    public string Id { get; }

    public string Algorithm { get; }

    public static TestKey Rsa(string id, string algorithm = "RS256", int bits = 2_048) => new(id, algorithm, RSA.Create(bits));

    /// <summary>The shared key that every issuer starts with. In contrast, <see cref="Rsa"/> always generates a new key.</summary>
    public static TestKey First() => new("key-1", "RS256", RSA.Create(Common.Value));

    /// <summary>A key on P-256.</summary>
    public static TestKey Ec(string id) => new(id, "ES256", ECDsa.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>The public key as an issuer publishes it.</summary>
    public JsonObject ToJwk()
    {
        if (_key is RSA rsa)
        {
            var parameters = rsa.ExportParameters(false);
            return new JsonObject { ["kty"] = "RSA", ["use"] = "sig", ["kid"] = Id, ["n"] = Text(parameters.Modulus!), ["e"] = Text(parameters.Exponent!) };
        }

        var point = ((ECDsa)_key).ExportParameters(false).Q;
        return new JsonObject { ["kty"] = "EC", ["use"] = "sig", ["kid"] = Id, ["crv"] = "P-256", ["x"] = Text(point.X!), ["y"] = Text(point.Y!) };
    }

    /// <summary>The public key as PEM. A server that confuses algorithms would use it as a shared secret.</summary>
    public string ToPem() => _key.ExportSubjectPublicKeyInfoPem();

    public string Sign(JsonObject header, JsonObject claims) => Sign(header.ToJsonString(), claims.ToJsonString());

    /// <summary>Signs any texts, even if they are not JSON.</summary>
    public string Sign(string header, string claims)
    {
        var input = $"{Text(Encoding.UTF8.GetBytes(header))}.{Text(Encoding.UTF8.GetBytes(claims))}";
        return $"{input}.{Text(Sign(Encoding.ASCII.GetBytes(input)))}";
    }

    /// <summary>Base64url without padding.</summary>
    public static string Text(byte[] octets) => Base64Url.EncodeToString(octets);

    public void Dispose() => _key.Dispose();

    private byte[] Sign(byte[] input)
    {
        var hash = Algorithm[2..] switch
        {
            "384" => HashAlgorithmName.SHA384,
            "512" => HashAlgorithmName.SHA512,
            _ => HashAlgorithmName.SHA256,
        };
        return _key is RSA rsa
            ? rsa.SignData(input, hash, Algorithm[0] == 'P' ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1)
            : ((ECDsa)_key).SignData(input, hash);
    }
}
