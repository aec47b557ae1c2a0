namespace MailProxy.Directory.Providers.OAuth;

// RFC 7628 3.2.2:  {"status":"invalid_token","scope":"...","openid-configuration":"https://..."}
// XOAUTH2:         {"status":"401","schemes":"bearer","scope":"..."}     (Google and Microsoft; 400 if the token only lacks a scope)

/// <summary>
/// Writes the SASL challenge that tells a client that its token was refused. The client gets this challenge before the failure reply. The challenge gives a
/// specific reason only if the token lacks a scope.
/// </summary>
internal static class BearerError
{
    /// <summary>Returns the error in JSON, or null if this SASL mechanism has no error message for tokens.</summary>
    /// <param name="discovery">The URL at which clients learn how to get a token, or null to leave the URL out.</param>
    public static byte[]? Of(string mechanism, bool lacksScope = false, IReadOnlyCollection<string>? scopes = null, Uri? discovery = null)
    {
        var isAncestor = mechanism == "XOAUTH2";
        if (!isAncestor && mechanism != "OAUTHBEARER")
        {
            return null;
        }

        var json = new ArrayBufferWriter<byte>(128);
        using (var writer = new Utf8JsonWriter(json))
        {
            writer.WriteStartObject();
            writer.WriteString("status", (isAncestor, lacksScope) switch
            {
                (true, true) => "400",
                (true, false) => "401",
                (false, true) => "insufficient_scope",
                _ => "invalid_token",
            });
            writer.WriteString("schemes", "bearer");
            if (scopes is { Count: > 0 })
            {
                writer.WriteString("scope", string.Join(' ', scopes));
            }

            if (discovery is not null && !isAncestor)
            {
                writer.WriteString("openid-configuration", discovery.AbsoluteUri);
            }

            writer.WriteEndObject();
        }

        return json.WrittenSpan.ToArray();
    }
}
