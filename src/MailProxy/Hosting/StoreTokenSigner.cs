using System.Security.Cryptography;
using MailProxy.Store.Access.Tokens;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace MailProxy.Hosting;

/// <summary>Signs the tokens (<see cref="StoreToken"/>) with which a proxy logs in at stores. The signing key is read again when its file changes.</summary>
internal sealed class StoreTokenSigner : IStoreTokenSigner, IDisposable
{
    private const int IdOctets = 16;

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };
    private readonly FollowedFile<SigningCredentials> _key;
    private readonly string _issuer;
    private readonly TimeProvider _time;

    /// <exception cref="CertificateFileException">The key cannot be used.</exception>
    public StoreTokenSigner(string keyFile, string issuer, ILogger logger, TimeProvider time)
    {
        (_issuer, _time) = (issuer, time);
        _key = new(keyFile, Load, logger, time);
    }

    /// <exception cref="CertificateFileException">The key cannot be used.</exception>
    public static SigningCredentials Load(string path)
    {
        var key = new ECDsaSecurityKey(PemKeys.LoadPrivate(path));

        // The key's id is computed from the public key. Stores compute the same id, so operators need not name their keys.
        key.KeyId = Base64UrlEncoder.Encode(key.ComputeJwkThumbprint());
        return new SigningCredentials(key, SecurityAlgorithms.EcdsaSha256);
    }

    public Secret Sign(string store, string user, string protocol, string sessionId)
    {
        var now = _time.GetUtcNow().UtcDateTime;
        return new Secret(Encoding.ASCII.GetBytes(_handler.CreateToken(new SecurityTokenDescriptor
        {
            TokenType = StoreToken.Type,
            Issuer = _issuer,
            Audience = store,
            IssuedAt = now,
            NotBefore = now,
            Expires = now + StoreToken.Lifetime,
            Claims = new Dictionary<string, object>
            {
                [JwtRegisteredClaimNames.Sub] = user,
                [JwtRegisteredClaimNames.Jti] = Base64UrlEncoder.Encode(RandomNumberGenerator.GetBytes(IdOctets)),
                [StoreToken.Protocol] = protocol,
                [StoreToken.Session] = sessionId,
            },
            SigningCredentials = _key.Current,
        })));
    }

    /// <summary>The reason why a changed key file is not used; null if it is used.</summary>
    public string? Refusal => _key.Refusal;

    public void Reload() => _key.Reload();

    public void Dispose() => _key.Dispose();
}
