using System.Buffers.Text;
using System.Text.Json;

namespace MailProxy.Proxy.Login.AtStore;

/// <summary>
/// The proxy's side of a SASL login at a store, for all protocols. The proxy sends one message, either in the command or when the store asks for it. LOGIN is
/// the only mechanism with two messages: the name and the password. A store that refuses a token may send a JSON error (RFC 7628 3.2.2). The proxy must answer
/// this error to end the exchange.
/// </summary>
internal sealed class StoreSaslExchange
{
    private const string OAuthBearer = "OAUTHBEARER";
    private const string XOAuth2 = "XOAUTH2";
    private const string Login = "LOGIN";

    // The maximum length of the status in a store's JSON error, e.g. "invalid_token".
    private const int LongestStatus = 64;

    private readonly byte[] _response;
    private readonly byte[]? _second;
    private bool _isSaid;
    private bool _isSecondSaid;

    private StoreSaslExchange(string mechanism, byte[] response, byte[]? second = null) => (Mechanism, _response, _second) = (mechanism, response, second);

    public string Mechanism { get; }

    /// <summary>The length of the first message in base64.</summary>
    public int Length => _response.Length;

    /// <summary>True if the command itself may contain the first message. False for LOGIN, because some servers reject a user name in the command.</summary>
    public bool MayBeFirst => _second is null;

    /// <summary>The status from the store's JSON error as a text for the log, e.g. " (invalid_token)", or empty if there is no error.</summary>
    public string Error { get; private set; } = "";

    /// <summary>
    /// Returns the SASL mechanism for a login method. Returns null if the method is Bearer, but the store offers neither OAUTHBEARER nor XOAUTH2.
    /// </summary>
    public static string? MechanismOf(StoreLoginMethod method, Func<string, bool> isOffered) => method switch
    {
        StoreLoginMethod.External => "EXTERNAL",
        StoreLoginMethod.Token => OAuthBearer,
        StoreLoginMethod.Bearer => isOffered(OAuthBearer) ? OAuthBearer : isOffered(XOAuth2) ? XOAuth2 : null,
        _ => "PLAIN",
    };

    /// <summary>The log text for a store that offers no mechanism for the client's token.</summary>
    public const string Lacks =
        "it offers neither OAUTHBEARER nor XOAUTH2, and the client's token must not be sent as a password: configure one of them there, or use another login for this store";

    /// <summary>The log text for the login method master at Courier, which ignores the authorization identity.</summary>
    public const string IsCourier = "it is a Courier, which would open the mailbox of the proxies' own account for every user: "
        + "register it with the login 'common' (docs/stores.md)";

    /// <summary>
    /// Returns the SASL mechanism for a password, or null if the server offers no suitable mechanism. Exchange and Office 365 offer only LOGIN
    /// (draft-murchison-sasl-login). The proxy's master account cannot use LOGIN, because LOGIN cannot name another user.
    /// </summary>
    public static string? PasswordMechanismOf(StoreLoginMethod method, Func<string, bool> isOffered) =>
        isOffered("PLAIN") ? "PLAIN" : method == StoreLoginMethod.Password && isOffered(Login) ? Login : null;

    public static StoreSaslExchange Begin(StoreLeg leg, string mechanism) => mechanism == Login
        ? new(mechanism, Encode(Encoding.UTF8.GetBytes(leg.User)), Encode(leg.Secret, static octets => octets))
        : new(mechanism, MessageOf(leg, mechanism));

    private static byte[] MessageOf(StoreLeg leg, string mechanism) => mechanism switch
    {
        // The message of EXTERNAL is only the name of the user who logs in (RFC 4422 A).
        "EXTERNAL" => Encode(Encoding.UTF8.GetBytes(leg.User)),
        OAuthBearer => Encode(leg.Secret, octets => new SaslOAuthBearer(leg.User, "", 0, octets).ToMessage()),
        XOAuth2 => Encode(leg.Secret, octets => new SaslXOAuth2(leg.User, octets).ToMessage()),
        _ when leg.Method == StoreLoginMethod.Master => Encode(leg.Master!.Password, octets => new SaslPlain(leg.User, leg.Master.User, octets).ToMessage()),
        _ => Encode(leg.Secret, octets => new SaslPlain("", leg.User, octets).ToMessage()),
    };

    /// <summary>
    /// Answers the store's challenge with the proxy's next SASL message. If all messages have been sent, writes the text that ends the exchange. No CRLF is
    /// written.
    /// </summary>
    public ProtocolConnection Answer(ProtocolConnection store, string challenge)
    {
        if (!_isSaid)
        {
            return Say(store);
        }

        switch (Mechanism)
        {
            case OAuthBearer:
                NoteError(challenge);
                return store.Write(Base64Dummy);
            case Login when !_isSecondSaid:
                _isSecondSaid = true;
                return store.Write(_second!);
            case XOAuth2:
                // In Google's XOAUTH2, the client answers a JSON error with an empty response.
                NoteError(challenge);
                return store;
            default:
                return store.Write("*"u8);
        }
    }

    /// <summary>Writes the first message, and clears it from memory.</summary>
    public ProtocolConnection Say(ProtocolConnection store)
    {
        store.Write(_response);
        Array.Clear(_response);
        _isSaid = true;
        return store;
    }

    /// <summary>Clears all messages from memory, even if they were not sent.</summary>
    public void Forget()
    {
        Array.Clear(_response);
        Array.Clear(_second ?? []);
        (_isSaid, _isSecondSaid) = (true, true);
    }

    // The response to an error in JSON (RFC 7628 3.2.3), in base64.
    private static ReadOnlySpan<byte> Base64Dummy => "AQ=="u8;

    private static byte[] Encode(Directory.Secret secret, Func<byte[], byte[]> messageOf)
    {
        var octets = secret.Octets.ToArray();
        var text = Encode(messageOf(octets));
        Array.Clear(octets);
        return text;
    }

    private static byte[] Encode(byte[] message)
    {
        var text = new byte[Base64.GetMaxEncodedToUtf8Length(message.Length)];
        Base64.EncodeToUtf8(message, text, out _, out _);
        Array.Clear(message);
        return text;
    }

    // Only the status is logged, because the rest of the JSON can be any text.
    private void NoteError(string challenge)
    {
        var json = new byte[challenge.Length];
        if (!Convert.TryFromBase64String(challenge, json, out var length))
        {
            return;
        }

        try
        {
            using var document = JsonDocument.Parse(json.AsMemory(0, length));
            var status = document.RootElement.ValueKind == JsonValueKind.Object && document.RootElement.TryGetProperty("status", out var value)
                ? value.ToString() : "";
            Error = status.Length is > 0 and <= LongestStatus && status.All(character => char.IsAsciiLetterOrDigit(character) || character is '_' or '-')
                ? $" ({status})" : "";
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // A challenge that is not JSON can be ignored. The store's final answer says whether the login succeeded.
        }
    }
}
