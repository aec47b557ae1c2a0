using MailProxy.Protocols.Sasl;

namespace MailProxy.Store.Serving;

/// <summary>The SASL exchange (RFC 4422) of IMAP, POP3 and ManageSieve. Each protocol frames the challenges, and words the result.</summary>
/// <param name="protocol">The name of the protocol, for which a token must be valid.</param>
/// <param name="ask">Sends a challenge in base64 and returns the response. Returns null if there is none, and has then told the client what it must.</param>
internal readonly struct SaslExchange(StoreAccess access, ITlsFeature? tls, string protocol, Func<string, ValueTask<byte[]?>> ask)
{
    /// <summary>The maximum length of a response in base64, in octets (RFC 4954 4).</summary>
    public const int LineLimit = 12_288;

    // The maximum length after decoding. A PLAIN message may have two names of 255 octets and a password of 8,192 octets (SaslPlain).
    private const int MessageLimit = 9_216;

    /// <summary>True if an empty initial response is written as it is, and not as <c>=</c> (RFC 5804 2.1).</summary>
    public bool HasQuotedResponses { get; init; }

    /// <summary>Runs the exchange, and zeroes the client's response. The result of the login is valid only with <see cref="SaslEnd.Judged"/>.</summary>
    /// <param name="initial">The response that came with the command, or null.</param>
    public async ValueTask<(SaslEnd End, AccessResult Result)> RunAsync(string mechanism, byte[]? initial)
    {
        if (!access.Mechanisms(tls).Contains(mechanism))
        {
            return (SaslEnd.NotOffered, default);
        }

        var response = initial ?? await ask("");
        if (response is null or [(byte)'*'])
        {
            return (response is null ? SaslEnd.Unanswered : SaslEnd.Cancelled, default);
        }

        var status = SaslBase64.TryDecode(new ReadOnlySequence<byte>(response), initial is not null && !HasQuotedResponses, MessageLimit, out var message);
        Array.Clear(response);
        if (status != ReadStatus.Done)
        {
            return (SaslEnd.NotBase64, default);
        }

        var result = await access.AuthenticateAsync(mechanism, message, tls, protocol);
        Array.Clear(message);

        // The reason for refusing a token is sent as a challenge. The client must answer with a dummy line, which is ignored (RFC 7628 3.2.3).
        return (TokenRefusal.Applies(mechanism, result) && await ask(TokenRefusal.Challenge) is null ? SaslEnd.Unanswered : SaslEnd.Judged, result);
    }
}

internal enum SaslEnd
{
    /// <summary>The credentials were checked.</summary>
    Judged,

    NotOffered,

    Cancelled,

    NotBase64,

    /// <summary>A challenge got no response. Nothing more must be sent.</summary>
    Unanswered,
}
