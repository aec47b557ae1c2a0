namespace MailProxy.Directory.Scram;

/// <summary>
/// A SCRAM client's proof that it knows the password (RFC 5802 3). The proof can be verified with stored SCRAM keys, or with a password that is stored in
/// clear.
/// </summary>
public sealed class ScramProof : LoginProof
{
    private readonly string _scheme;
    private readonly ScramParameters _shown;
    private readonly byte[] _signed;
    private readonly byte[] _proof;

    /// <param name="shown">The salt and the rounds that were sent to the client.</param>
    /// <param name="authMessage">
    /// The AuthMessage of RFC 5802 3: client-first-message-bare "," server-first-message "," client-final-message-without-proof.
    /// </param>
    public ScramProof(string scheme, ScramParameters shown, string authMessage, ReadOnlySpan<byte> proof) =>
        (_scheme, _shown, _signed, _proof) = (scheme, shown, Encoding.UTF8.GetBytes(authMessage), proof.ToArray());

    internal override ReadOnlyMemory<byte> Mark => _signed;

    internal override bool Matches(PasswordHash stored)
    {
        var keys = stored switch
        {
            ScramKeys known when known.Scheme == _scheme => known,
            PlainPassword plain => plain.KeysFor(_scheme, _shown),
            _ => null,
        };
        if (keys is null || keys.StoredKey.Length != _proof.Length)
        {
            return false;
        }

        // ClientKey = ClientProof XOR HMAC(StoredKey, AuthMessage). The proof is right if H(ClientKey) is the StoredKey.
        Span<byte> clientKey = stackalloc byte[_proof.Length];
        CryptographicOperations.HmacData(keys.Algorithm, keys.StoredKey.Span, _signed, clientKey);
        for (var i = 0; i < clientKey.Length; i++)
        {
            clientKey[i] ^= _proof[i];
        }

        Span<byte> storedKey = stackalloc byte[_proof.Length];
        CryptographicOperations.HashData(keys.Algorithm, clientKey, storedKey);
        CryptographicOperations.ZeroMemory(clientKey);
        if (!CryptographicOperations.FixedTimeEquals(storedKey, keys.StoredKey.Span))
        {
            return false;
        }

        Answer = Encoding.ASCII.GetBytes("v=" + Convert.ToBase64String(CryptographicOperations.HmacData(keys.Algorithm, keys.ServerKey.Span, _signed)));
        return true;
    }
}
