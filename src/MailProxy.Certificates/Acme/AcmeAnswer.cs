using System.Text.Json.Nodes;

namespace MailProxy.Certificates.Acme;

/// <param name="Wait">The delay that the server asks for before the next request; null if it asks for none.</param>
internal sealed record AcmeAnswer(HttpStatusCode Status, string Body, string? Location, TimeSpan? Wait)
{
    public bool IsSuccess => (int)Status is >= 200 and < 300;

    public JsonNode Json => Parse() ?? throw new AcmeException("the server's answer is not JSON. Is Acme:Server the URL of its directory?");

    /// <summary>Returns a required JSON property as text. Throws <see cref="AcmeException"/> if the property is missing.</summary>
    public static string Text(JsonNode? json, string name) =>
        json?[name]?.ToString() ?? throw new AcmeException($"the server's answer has no '{name}'. Is Acme:Server the URL of its directory?");

    /// <summary>Returns this answer, or throws if it is an error.</summary>
    public AcmeAnswer Require() =>
        IsSuccess ? this : throw new AcmeException($"the CA answered {(int)Status}: {Parse()?["detail"]?.ToString() ?? Status.ToString()}", Wait)
        {
            Status = Status,
            Type = Parse()?["type"]?.ToString(),
        };

    private JsonObject? Parse()
    {
        try
        {
            return JsonNode.Parse(Body) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <param name="wait">The delay that the CA asks for before a retry; null if it asks for none.</param>
internal sealed class AcmeException(string message, TimeSpan? wait = null) : Exception(PrintableText.Of(message, limit: 600))
{
    public TimeSpan? Wait => wait;

    /// <summary>The status of the CA's answer; null if the error is not a refusal by the CA.</summary>
    public HttpStatusCode? Status { get; init; }

    /// <summary>The type of the CA's error (RFC 8555 6.7).</summary>
    public string? Type { get; init; }
}
