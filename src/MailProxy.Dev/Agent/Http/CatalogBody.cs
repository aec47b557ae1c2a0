using System.Text.Json.Serialization;

namespace MailProxy.Dev.Agent.Http;

/// <summary>
/// The body of <c>/v1/catalog/register</c> and <c>/v1/catalog/deregister</c>. These requests manage services on nodes that have no Consul agent of their own.
/// </summary>
internal sealed record CatalogBody
{
    public string Node { get; init => field = value ?? ""; } = "";

    public string Address { get; init => field = value ?? ""; } = "";

    public AgentService? Service { get; init; }

    public HealthCheck? Check { get; init; }

    public IReadOnlyList<HealthCheck> Checks { get; init => field = value ?? []; } = [];

    /// <summary>The service to remove; empty in registrations.</summary>
    [JsonPropertyName("ServiceID")]
    public string ServiceId { get; init => field = value ?? ""; } = "";

    /// <summary>The check to remove. Ignored if the body also names a service.</summary>
    [JsonPropertyName("CheckID")]
    public string CheckId { get; init => field = value ?? ""; } = "";
}
