namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>
/// A health check to register in Consul. Exactly one of <see cref="Ttl"/>, <see cref="Tcp"/> and <see cref="Http"/> must be set. Durations are written as in
/// Go, e.g. <c>15s</c>.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record CheckDefinition
{
    /// <summary>The check's id, used when the check is registered together with its service. If the id is null, the agent uses <c>service:ID</c>.</summary>
    [JsonPropertyName("CheckID")]
    public string? CheckId { get; init; }

    /// <summary>The check's id, used when the check is registered alone, with <c>/v1/agent/check/register</c>.</summary>
    [JsonPropertyName("ID")]
    public string? Id { get; init; }

    public string? Name { get; init; }

    public string? Notes { get; init; }

    /// <summary>For a check that is registered alone: the id of the service that it checks. Null if the check belongs to the node.</summary>
    [JsonPropertyName("ServiceID")]
    public string? ServiceId { get; init; }

    /// <summary>The check becomes critical if it is not updated within this time.</summary>
    [JsonPropertyName("TTL")]
    public string? Ttl { get; init; }

    /// <summary>The <c>host:port</c> to which the agent connects.</summary>
    [JsonPropertyName("TCP")]
    public string? Tcp { get; init; }

    /// <summary>The URL that the agent requests. Status 2xx means passing, 429 means warning, and any other status means critical.</summary>
    [JsonPropertyName("HTTP")]
    public string? Http { get; init; }

    /// <summary>The time between two runs of a TCP or HTTP check.</summary>
    public string? Interval { get; init; }

    /// <summary>The time limit for one run of the check. If the limit is null, Consul uses 10 s.</summary>
    public string? Timeout { get; init; }

    /// <summary>True if the agent does not verify the server's certificate when it requests an HTTPS URL.</summary>
    [JsonPropertyName("TLSSkipVerify"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TlsSkipVerify { get; init; }

    /// <summary>The check's state before its first run or update. If the state is null, Consul uses <c>critical</c>.</summary>
    public string? Status { get; init; }

    /// <summary>If the check is critical for this long, the agent removes the service. Consul accepts no value below one minute.</summary>
    public string? DeregisterCriticalServiceAfter { get; init; }
}
