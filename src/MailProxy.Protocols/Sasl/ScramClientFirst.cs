namespace MailProxy.Protocols.Sasl;

// client-first-message      = gs2-header client-first-message-bare
// gs2-header                = ("p=" cb-name / "n" / "y") "," ["a=" saslname] ","
// client-first-message-bare = "n=" saslname "," "r=" nonce *("," extension)                    RFC 5802 7

/// <summary>The first message of a SCRAM client.</summary>
/// <param name="BindingType">The type of channel binding, for example <c>tls-exporter</c>; empty if the client uses none.</param>
/// <param name="AuthorizationId">The user to act as; empty if it is the same as <paramref name="UserName"/>.</param>
/// <param name="UserName">The user to whom the password belongs.</param>
/// <param name="Header">The start of the message (gs2-header), unchanged, because the client's last message repeats it.</param>
/// <param name="Bare">The rest of the message, unchanged, because the client's proof is computed from this text.</param>
public sealed record ScramClientFirst(
    ScramBinding Binding, string BindingType, string AuthorizationId, string UserName, string Nonce, string Header, string Bare)
{
    /// <summary>
    /// Parses a decoded message. The result is Malformed if the form is wrong, a part is too long, or there is a mandatory extension or a control character.
    /// </summary>
    public static ReadStatus TryParse(ReadOnlySpan<byte> message, out ScramClientFirst? first)
    {
        first = null;
        if (!ScramAttributes.TryText(message, out var text) || text.Split(',') is not [var flag, var authorization, var user, var random, ..] parts
            || !TryBinding(flag, out var binding, out var type)
            || !TryAuthorization(authorization, out var authorizationId)
            || !ScramAttributes.TryValue(user, 'n', out var escaped) || !ScramAttributes.TryName(escaped, out var name)
            || !ScramAttributes.TryNonce(random, out var nonce)
            || !ScramAttributes.AreExtensions(parts.AsSpan(4)))
        {
            return ReadStatus.Malformed;
        }

        var header = flag.Length + 1 + authorization.Length + 1;
        first = new(binding, type, authorizationId, name, nonce, text[..header], text[header..]);
        return ReadStatus.Done;
    }

    private static bool TryBinding(string flag, out ScramBinding binding, out string type)
    {
        (binding, type) = (flag == "y" ? ScramBinding.NotOffered : ScramBinding.None, "");
        if (flag is "n" or "y")
        {
            return true;
        }

        binding = ScramBinding.Used;
        return ScramAttributes.TryValue(flag, 'p', out type) && type.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-');
    }

    private static bool TryAuthorization(string part, out string authorizationId)
    {
        authorizationId = "";
        return part.Length == 0 || (ScramAttributes.TryValue(part, 'a', out var escaped) && ScramAttributes.TryName(escaped, out authorizationId));
    }
}

/// <summary>The first message of a SCRAM server: <c>r=nonce,s=salt,i=rounds</c> (RFC 5802 7).</summary>
/// <param name="Nonce">The client's nonce followed by the server's.</param>
public sealed record ScramServerFirst(string Nonce, ReadOnlyMemory<byte> Salt, int Rounds)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"r={Nonce},s={Convert.ToBase64String(Salt.Span)},i={Rounds}");
}

/// <summary>A SCRAM client's statement about channel binding (gs2-cbind-flag, RFC 5802 7).</summary>
public enum ScramBinding
{
    /// <summary><c>n</c>: the client does not support channel binding.</summary>
    None,

    /// <summary>
    /// <c>y</c>: the client supports channel binding, but thinks that the server does not. If a server offers channel binding and still gets <c>y</c>, an
    /// attacker has removed the offer on its way to the client.
    /// </summary>
    NotOffered,

    /// <summary><c>p=</c>: the client uses channel binding.</summary>
    Used,
}
