namespace MailProxy.Protocols.Sasl;

/// <summary>
/// The first message of a client in SASL OAUTHBEARER (RFC 7628 3.1). <c>^A</c> is the octet 1:
/// <code>
/// message    = "n," [ "a=" saslname ] "," ^A *( key "=" value ^A ) ^A      key = 1*ALPHA, value = 1*( VCHAR / SP / HTAB / CR / LF )
/// saslname   = text with "," as "=2C" and "=" as "=3D"                    (RFC 5801 4)
/// </code>
/// The key <c>auth</c> is required, and the keys <c>host</c> and <c>port</c> are optional. Other keys must be ignored (RFC 7628 3.1).
/// </summary>
/// <param name="AuthorizationId">The user to act as; empty for the user to whom the token belongs.</param>
/// <param name="Host">The server's name as the client knows it; it may be empty.</param>
/// <param name="Port">The port from 1 to 65535; 0 if the client names none.</param>
/// <param name="Token">A valid <see cref="BearerToken"/>. The caller must zero the token after use.</param>
public sealed record SaslOAuthBearer(string AuthorizationId, string Host, int Port, byte[] Token)
{
    private const byte Separator = 1;

    // The maximum length of a host name in octets (RFC 1035 2.3.4).
    private const int HostLimit = 255;

    // The maximum number of keys in a message. Clients send only host, port and auth, but more keys may be defined later.
    private const int MostPairs = 16;

    /// <summary>
    /// Parses a decoded message. The result is Malformed if the form is wrong, a key is repeated, or there is no valid <see cref="BearerToken"/>. A client that
    /// asks for channel binding also gets Malformed, because OAUTHBEARER has no channel binding. Names must be UTF-8 without control characters, and have at
    /// most 255 octets.
    /// </summary>
    public static ReadStatus TryParse(ReadOnlySpan<byte> message, out SaslOAuthBearer? bearer)
    {
        bearer = null;
        var end = message.IndexOf(Separator);
        if (end < 0 || !TryReadHeader(message[..end], out var authorizationId))
        {
            return ReadStatus.Malformed;
        }

        var rest = message[(end + 1)..];
        string? host = null;
        var port = 0;
        ReadOnlySpan<byte> token = default;
        for (var count = 0; rest.IndexOf(Separator) is > 0 and var length; count++)
        {
            var pair = rest[..length];
            rest = rest[(length + 1)..];
            var equals = pair.IndexOf((byte)'=');
            if (count == MostPairs || equals <= 0 || !IsKey(pair[..equals]) || !IsValue(pair[(equals + 1)..]))
            {
                return ReadStatus.Malformed;
            }

            var value = pair[(equals + 1)..];
            var isTaken = pair[..equals] switch
            {
                var key when key.SequenceEqual("auth"u8) => token.IsEmpty && BearerToken.TryRead(value, out token),
                var key when key.SequenceEqual("host"u8) => host is null && TryReadHost(value, out host),
                var key when key.SequenceEqual("port"u8) => port == 0 && TryReadPort(value, out port),
                _ => true,
            };
            if (!isTaken)
            {
                return ReadStatus.Malformed;
            }
        }

        if (token.IsEmpty || rest is not [Separator])
        {
            return ReadStatus.Malformed;
        }

        bearer = new(authorizationId, host ?? "", port, token.ToArray());
        return ReadStatus.Done;
    }

    /// <summary>
    /// Returns the message, which the caller must still encode in base64. The caller must zero the message after use. Pass only values that
    /// <see cref="TryParse"/> would accept.
    /// </summary>
    public byte[] ToMessage()
    {
        var name = AuthorizationId.Length == 0
            ? "" : $"a={AuthorizationId.Replace("=", "=3D", StringComparison.Ordinal).Replace(",", "=2C", StringComparison.Ordinal)}";
        var host = Host.Length == 0 ? "" : $"host={Host}\u0001";
        var port = Port == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"port={Port}\u0001");
        return [.. Encoding.UTF8.GetBytes($"n,{name},\u0001{host}{port}auth=Bearer "), .. Token, Separator, Separator];
    }

    /// <summary>Returns a text without the token, because the text may be logged.</summary>
    public override string ToString() => $"SaslOAuthBearer {{ AuthorizationId = {AuthorizationId}, Host = {Host}, Port = {Port}, Token = *** }}";

    // The first letter of the header is about channel binding (RFC 5801 4). "n": the client does not support channel binding. "y": the client supports channel
    // binding, but thinks that the server does not. "p": the client asks for channel binding. A request for channel binding is refused, because OAUTHBEARER has
    // none.
    private static bool TryReadHeader(ReadOnlySpan<byte> header, out string authorizationId)
    {
        authorizationId = "";
        if (header is not [(byte)'n' or (byte)'y', (byte)',', .., (byte)','])
        {
            return false;
        }

        var name = header[2..^1];
        if (name.IsEmpty)
        {
            return true;
        }

        return name.StartsWith("a="u8) && TryReadName(name[2..], out authorizationId);
    }

    private static bool TryReadName(ReadOnlySpan<byte> name, out string text)
    {
        text = "";
        return SaslText.IsText(name, 3 * SaslText.NameLimit) && !name.Contains((byte)',') && ScramAttributes.TryName(Encoding.UTF8.GetString(name), out text);
    }

    private static bool TryReadHost(ReadOnlySpan<byte> value, out string? host)
    {
        var isHost = !value.IsEmpty && SaslText.IsText(value, HostLimit);
        host = isHost ? Encoding.UTF8.GetString(value) : null;
        return isHost;
    }

    private static bool TryReadPort(ReadOnlySpan<byte> value, out int port) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= ushort.MaxValue;

    private static bool IsKey(ReadOnlySpan<byte> key)
    {
        foreach (var octet in key)
        {
            if (!char.IsAsciiLetter((char)octet))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsValue(ReadOnlySpan<byte> value)
    {
        foreach (var octet in value)
        {
            if (octet is not ((>= 0x20 and < 0x7F) or (byte)'\t' or (byte)'\r' or (byte)'\n'))
            {
                return false;
            }
        }

        return true;
    }
}
